package dev.odradek.broker.security.sasl;

import dev.odradek.base.time.Clock;
import dev.odradek.broker.dispatch.Authenticator;
import dev.odradek.broker.dispatch.ConnectionState;
import dev.odradek.broker.security.sasl.mechanism.ServerExchange;
import dev.odradek.broker.security.sasl.oauth.OAuthSetup;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Verifies OAuth bearer tokens with the OAUTHBEARER mechanism of a listener, for non-SASL
/// protocols. This class sends the client's message of the SASL exchange itself, so the listener's
/// plug-ins apply. Source: RFC 7628.
///
/// May be used on any thread except an event loop.
public final class BearerLogin {
    /// The syntax of a token, which has no separator that could add SASL extensions to the message.
    /// Source: RFC 6750 section 2.1.
    private static final Pattern TOKEN = Pattern.compile("[A-Za-z0-9._~+/-]+=*");

    private final SaslListener.EnabledMechanism enabledMechanism;
    private final Clock clock;

    private BearerLogin(SaslListener.EnabledMechanism enabledMechanism, Clock clock) {
        this.enabledMechanism = enabledMechanism;
        this.clock = clock;
    }

    /// Returns null unless OAUTHBEARER is enabled on the listener.
    public static @Nullable BearerLogin of(Authenticator.@Nullable Factory listener) {
        if (!(listener instanceof SaslListener sasl)) {
            return null;
        }
        var enabledMechanism = sasl.enabledMechanisms().get(OAuthSetup.MECHANISM);
        return enabledMechanism == null ? null : new BearerLogin(enabledMechanism, sasl.clock());
    }

    /// Verifies the token, which is not kept. Blocks for as long as a plug-in takes.
    public LoginResult authenticate(ConnectionState connection, String token) {
        if (!TOKEN.matcher(token).matches()) {
            return new LoginResult.Rejected("the token is empty or has invalid characters");
        }
        String message = "n,,\u0001auth=Bearer " + token + "\u0001\u0001";
        ServerExchange server = enabledMechanism.mechanism().begin(connection);
        try {
            return switch (server.next(message.getBytes(StandardCharsets.UTF_8))) {
                case ServerExchange.Accepted accepted -> verified(accepted);
                case ServerExchange.Rejected rejected ->
                        new LoginResult.Rejected(rejected.reason());
                case ServerExchange.Challenge _ ->
                        new LoginResult.Rejected(
                                Objects.requireNonNullElse(
                                        server.pendingFailure(), "invalid token"));
            };
        } finally {
            server.dispose();
        }
    }

    /// A validator may accept an expired token to allow for clock skew, but a session with that
    /// token would have no time left.
    private LoginResult verified(ServerExchange.Accepted accepted) {
        long lifetimeMs = enabledMechanism.sessionLifetimeMs(accepted, clock.wallMs());
        return lifetimeMs == 0
                ? new LoginResult.Rejected("invalid token: it has expired")
                : new VerifiedCredential(
                        accepted.principal(), lifetimeMs, () -> true, () -> true, clock);
    }
}
