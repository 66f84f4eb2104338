/// Sends requests to the active controller, for this broker and for its clients. Start with
/// `ControllerChannel`. `ActiveController` tracks which controller is active, in this process or on
/// another node. `ForwardedHandler` forwards a client's request, and `EnvelopeHandler` receives it
/// on the controller. `ControllerHandlers` and `QuorumHandlers` list the handlers of the controller
/// and of the metadata quorum.
///
/// Requests may be sent from any thread. The state of a request in flight is confined to the task
/// queue of its channel.
@NullMarked
package dev.odradek.broker.forward;

import org.jspecify.annotations.NullMarked;
