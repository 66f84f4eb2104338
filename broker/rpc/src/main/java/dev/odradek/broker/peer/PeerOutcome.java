package dev.odradek.broker.peer;

import dev.odradek.wire.codec.Message;

/// What became of a request to another node.
///
/// @param <R> the response
public sealed interface PeerOutcome<R extends Message> {
    /// @param response records in it are views of the frame: valid until the callback returns
    /// @param version that request and response have
    record Answered<R extends Message>(R response, short version) implements PeerOutcome<R> {}

    /// The request was not sent: no version that both nodes support can encode it. The channel has
    /// logged the reason.
    record Unsupported<R extends Message>() implements PeerOutcome<R> {}

    /// No answer, and nobody knows whether the request was carried out.
    ///
    /// @param refused nobody listens at the address: the process is gone
    /// @param reason for the log
    record Failed<R extends Message>(boolean refused, String reason) implements PeerOutcome<R> {}
}
