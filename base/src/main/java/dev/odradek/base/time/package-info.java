/// Injectable time. Production code reads only the [dev.odradek.base.time.Clock] that it was given,
/// so that a simulation can control time.
///
/// Thread-safe.
@NullMarked
package dev.odradek.base.time;

import org.jspecify.annotations.NullMarked;
