/// Invariant checks that stay enabled in production, and the annotation that documents thread
/// ownership.
///
/// Thread-safe.
@NullMarked
package dev.odradek.base.check;

import org.jspecify.annotations.NullMarked;
