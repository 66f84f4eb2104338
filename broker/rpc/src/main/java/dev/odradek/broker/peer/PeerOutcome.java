package dev.odradek.broker.peer;

import dev.odradek.wire.codec.Message;

/// The outcome of a request to another node.
///
/// @param <R> the response
public sealed interface PeerOutcome<R extends Message> {
    /// A response was received.
    ///
    /// @param response its records are views of the frame, valid until the callback returns
    /// @param version the version of the request and response
    record Responded<R extends Message>(R response, short version) implements PeerOutcome<R> {}

    /// The request was not sent: no version that both nodes support can encode it. The channel has
    /// logged the reason.
    record Unsupported<R extends Message>() implements PeerOutcome<R> {}

    /// No response was received, so it is unknown whether the request took effect.
    ///
    /// @param refused whether the connection was refused, which means that no process listens at
    ///   the address
    /// @param unauthenticated whether the request was not sent because TLS or SASL failed; see
    ///   [PeerChannel.RequestBuilder#retriesAuthentication]
    /// @param reason for the log
    record Failed<R extends Message>(boolean refused, boolean unauthenticated, String reason)
            implements PeerOutcome<R> {
        public Failed(boolean refused, String reason) {
            this(refused, false, reason);
        }
    }
}
