/// The event loops: their number and roles, and the watchdog that hands a loop to another thread
/// when its own thread is blocked in a system call (see `DetachingLoop`). Start with `EventLoops`.
@NullMarked
package dev.odradek.broker.net.loop;

import org.jspecify.annotations.NullMarked;
