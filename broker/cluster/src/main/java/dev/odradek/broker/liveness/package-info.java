/// Lets the active controller detect that a broker process has exited or is frozen, long before the
/// broker's session expires. The controller's node probes for exits, and each broker watches its
/// replication partners. It also lets a leader detect that it is itself cut off.
///
/// Each probe connection is confined to the event loop on which it was opened.
@NullMarked
package dev.odradek.broker.liveness;

import org.jspecify.annotations.NullMarked;
