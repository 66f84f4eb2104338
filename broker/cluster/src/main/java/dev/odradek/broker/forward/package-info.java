/// The way to the active controller, wherever it is, for this broker and for its clients; and the
/// handlers of what the controller and the metadata quorum answer.
///
/// Threads: any; each request that is on its way is owned by the queue it was given.
@NullMarked
package dev.odradek.broker.forward;

import org.jspecify.annotations.NullMarked;
