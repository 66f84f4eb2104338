package dev.odradek.broker.forward;

import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Message;

/// What came of asking one controller.
///
/// @param <R> the response
sealed interface ControllerReply<R extends Message> {
    /// It answered.
    record Answer<R extends Message>(R response) implements ControllerReply<R> {}

    /// It was not the active controller, or nobody knows what it did: the active one must be asked.
    record Retry<R extends Message>(String reason) implements ControllerReply<R> {}

    /// Asking again would not help.
    record Refused<R extends Message>(ErrorCode error) implements ControllerReply<R> {}
}
