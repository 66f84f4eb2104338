/// Sends requests to the active controller, for this broker and for its clients. Start with
/// `ControllerChannel`; `ActiveController` follows the leadership, in this process or on another
/// node. `ForwardedHandler` forwards a client's request, and `EnvelopeHandler` receives it on the
/// controller. `ControllerHandlers` and `QuorumHandlers` list the handlers of the controller and of
/// the metadata quorum.
///
/// Threads: any; each request in flight is owned by the queue that it was given.
@NullMarked
package dev.odradek.broker.forward;

import org.jspecify.annotations.NullMarked;
