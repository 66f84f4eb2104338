package dev.odradek.broker.security.sasl.mechanism;

import dev.odradek.wire.Principal;
import javax.security.sasl.SaslServer;
import org.jspecify.annotations.Nullable;

/// The server side of one authentication. Tokens are evaluated one at a time until the result is
/// not a challenge.
public interface ServerExchange {
    /// @param token untrusted bytes from the client
    Outcome next(byte[] token);

    /// Returns the underlying `SaslServer` for custom classes, or null if the mechanism has none.
    default @Nullable SaslServer saslServer() {
        return null;
    }

    /// Returns the reason to log if the last challenge reported a failure, as with OAUTHBEARER, or
    /// null otherwise. The client may disconnect instead of acknowledging the failure, so
    /// [Rejected] may never follow.
    default @Nullable String pendingFailure() {
        return null;
    }

    /// Whether the accepted client has repeated its SCRAM nonce, which Kafka 4 rejects.
    default boolean hasRepeatedNonce() {
        return false;
    }

    /// Releases the resources of the exchange. Called once, when the connection has closed or a
    /// re-authentication has replaced this exchange.
    default void dispose() {}

    /// The result of evaluating a token.
    sealed interface Outcome {}

    /// The client must respond to this challenge.
    @SuppressWarnings("ArrayRecordComponent") // only passed on, never compared
    record Challenge(byte[] token) implements Outcome {}

    /// The client is authenticated.
    ///
    /// @param token the server's final token; null if the mechanism has none
    /// @param expiresMs the expiry time of the credential in ms since the epoch, or [#NEVER]
    @SuppressWarnings("ArrayRecordComponent") // only passed on, never compared
    record Accepted(byte @Nullable [] token, Principal principal, long expiresMs)
            implements Outcome {
        public static final long NEVER = Long.MAX_VALUE;
    }

    /// Authentication failed.
    ///
    /// @param errorMessage the error message for the client; null for a generic message that
    ///   reveals nothing
    /// @param reason the reason to log
    record Rejected(@Nullable String errorMessage, String reason) implements Outcome {}
}
