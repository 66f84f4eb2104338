package dev.odradek.broker.peer;

import dev.odradek.base.net.PeerAddress;
import java.util.function.Consumer;

/// Authenticates this node to other nodes with SASL. May be called on any thread.
public interface PeerAuthenticator {
    /// The name of the SASL mechanism, as sent in the handshake.
    String mechanism();

    /// Starts authenticating a new connection, or reauthenticating an existing one.
    Exchange begin(PeerAddress address);

    /// One SASL exchange. The two sides alternate tokens, starting with this side.
    interface Exchange {
        /// Computes the next step.
        ///
        /// @param challenge the server's last token; empty on the first call
        /// @param onStep called once, on any thread
        void next(byte[] challenge, Consumer<Step> onStep);
    }

    /// The client's next step in the exchange.
    sealed interface Step {
        /// Sends a token and waits for the response.
        @SuppressWarnings("ArrayRecordComponent") // Passed along, never compared.
        record Send(byte[] token) implements Step {}

        /// The exchange is complete: this node is authenticated, and so is the server if the
        /// mechanism is mutual.
        record Done() implements Step {}

        /// The exchange failed.
        ///
        /// @param reason for the log
        record Fail(String reason) implements Step {}
    }
}
