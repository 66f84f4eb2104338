/// Moves leaderships away from slow brokers and stalled log directories, and returns them.
@NullMarked
package dev.odradek.controller.balance.slow;

import org.jspecify.annotations.NullMarked;
