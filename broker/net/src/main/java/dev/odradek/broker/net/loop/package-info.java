/// The event loops: their number and roles, and the watchdog that hands a loop to another thread
/// when a detached call blocks. Start with `EventLoops`.
@NullMarked
package dev.odradek.broker.net.loop;

import org.jspecify.annotations.NullMarked;
