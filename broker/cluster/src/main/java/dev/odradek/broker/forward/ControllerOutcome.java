package dev.odradek.broker.forward;

import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Message;

/// The outcome of one attempt to send a request to a controller.
///
/// @param <R> the response
sealed interface ControllerOutcome<R extends Message> {
    /// The controller responded.
    ///
    /// @param committedOffset see [CommittedOffsetTag#read]
    record Responded<R extends Message>(R response, long committedOffset)
            implements ControllerOutcome<R> {
        Responded(R response) {
            this(response, CommittedOffsetTag.UNKNOWN);
        }
    }

    /// The controller was not active, or the outcome is unknown. The request must be resent to the
    /// active controller.
    record Retry<R extends Message>(String reason) implements ControllerOutcome<R> {}

    /// The request failed with a non-retriable error.
    record Failed<R extends Message>(ErrorCode error) implements ControllerOutcome<R> {}
}
