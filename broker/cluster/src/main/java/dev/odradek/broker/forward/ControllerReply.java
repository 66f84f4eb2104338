package dev.odradek.broker.forward;

import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Message;

/// The outcome of one attempt to send a request to a controller.
///
/// @param <R> the response
sealed interface ControllerReply<R extends Message> {
    /// The controller responded.
    record Answer<R extends Message>(R response) implements ControllerReply<R> {}

    /// The controller was not active, or the outcome is unknown. The request must be resent to the
    /// active controller.
    record Retry<R extends Message>(String reason) implements ControllerReply<R> {}

    /// The request failed with a non-retriable error.
    record Refused<R extends Message>(ErrorCode error) implements ControllerReply<R> {}
}
