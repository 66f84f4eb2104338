package dev.odradek.broker.security.sasl.mechanism;

import dev.odradek.wire.Principal;
import javax.security.sasl.SaslServer;
import org.jspecify.annotations.Nullable;

/// One login of a client. One token after another, until the verdict is not a challenge.
public interface ServerExchange {
    /// @param token what the client sent, whatever it is
    Verdict next(byte[] token);

    /// The mechanism's own object, for classes of the user's; null where it has none.
    default @Nullable SaslServer login() {
        return null;
    }

    /// The reason for the log if the last challenge reported a failure, as with OAUTHBEARER. The
    /// client may disconnect instead of acknowledging it, so [Refused] may never follow.
    default @Nullable String pendingFailure() {
        return null;
    }

    /// Lets go of what the login holds. Called once, when its connection has ended or another login
    /// has taken its place.
    default void dispose() {}

    /// What follows from a token.
    sealed interface Verdict {}

    /// The client has to answer this.
    @SuppressWarnings("ArrayRecordComponent") // handed over, never compared
    record Challenge(byte[] token) implements Verdict {}

    /// The client is known.
    ///
    /// @param token the last word; null where the mechanism has none
    /// @param expiresMs when the credential ends, in ms since the epoch, or [#NEVER]
    @SuppressWarnings("ArrayRecordComponent") // handed over, never compared
    record Accepted(byte @Nullable [] token, Principal principal, long expiresMs)
            implements Verdict {
        public static final long NEVER = Long.MAX_VALUE;
    }

    /// The client is not who it says.
    ///
    /// @param told what the client is told; null for the text that gives nothing away
    /// @param reason for the log
    record Refused(@Nullable String told, String reason) implements Verdict {}
}
