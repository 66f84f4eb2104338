/// Lets the active controller detect that a broker process has exited, long before the broker's
/// session expires.
///
/// May be called from any thread. Each probe connection is confined to the event loop on which it
/// was opened.
@NullMarked
package dev.odradek.broker.liveness;

import org.jspecify.annotations.NullMarked;
