/// Delays between attempts. Pure arithmetic without a clock or a timer, so that the state machines
/// of `groups` may use it.
@NullMarked
package dev.odradek.base.retry;

import org.jspecify.annotations.NullMarked;
