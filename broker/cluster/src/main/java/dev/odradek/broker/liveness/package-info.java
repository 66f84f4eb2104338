/// Lets the active controller detect that a broker process has exited, long before the broker's
/// session expires.
///
/// Threads: any; each probe connection is owned by the event loop that it was given.
@NullMarked
package dev.odradek.broker.liveness;

import org.jspecify.annotations.NullMarked;
