package dev.odradek.broker.security.sasl.oauth;

import dev.odradek.base.text.LogText;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.security.sasl.mechanism.CompletedSaslServer;
import dev.odradek.broker.security.sasl.mechanism.ServerExchange;
import dev.odradek.broker.security.sasl.mechanism.ServerMechanism;
import dev.odradek.wire.Principal;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import javax.security.sasl.SaslServer;
import org.jspecify.annotations.Nullable;

/// The server side of OAUTHBEARER. Source: RFC 7628; Kafka 4.3.1 OAuthBearerSaslServer, whose error
/// messages clients see.
record OAuthServer(TokenValidator validator, Clock clock) implements ServerMechanism {
    private static final String SEPARATOR = "\u0001";
    private static final String BEARER = "auth=bearer ";

    @Override
    public ServerExchange begin() {
        return new Exchange();
    }

    @Override
    public boolean blocks() {
        return true;
    }

    /// The client sends `n,[a=<user>],^Aauth=Bearer <token>^A[<extension>=<value>^A]*^A`. If the
    /// token is rejected, the client receives the error as a challenge and acknowledges it with
    /// `^A`.
    private final class Exchange implements ServerExchange {
        private @Nullable Rejected failure;
        private @Nullable SaslServer completed;

        @Override
        public Outcome next(byte[] message) {
            if (failure != null) {
                return failure;
            }
            String text = new String(message, StandardCharsets.UTF_8);
            String[] parts = text.split(SEPARATOR, -1);
            String[] header = parts[0].split(",", -1);
            String token = null;
            Map<String, Object> extensions = new HashMap<>();
            for (int i = 1; i < parts.length; i++) {
                String[] pair = parts[i].split("=", 2);
                if (parts[i].regionMatches(true, 0, BEARER, 0, BEARER.length())) {
                    token = parts[i].substring(BEARER.length()).trim();
                } else if (pair.length == 2 && OAuthExtensions.isValid(pair[0], pair[1])) {
                    extensions.put(pair[0], pair[1]);
                }
            }
            if (token == null
                    || header.length != 3
                    || !header[0].equals("n")
                    || !text.endsWith(SEPARATOR + SEPARATOR)) {
                return new Rejected(null, "invalid OAUTHBEARER client first message");
            }
            try {
                return accept(validator.validate(token, clock.wallMs()), header[1], extensions);
            } catch (InvalidTokenException e) {
                failure =
                        new Rejected(
                                e.response(), LogText.line("invalid token: " + e.getMessage()));
                return new Challenge(e.response().getBytes(StandardCharsets.UTF_8));
            }
        }

        @Override
        public @Nullable String pendingFailure() {
            return failure == null ? null : failure.reason();
        }

        private Outcome accept(
                BearerToken token, String authorization, Map<String, Object> properties) {
            String name = token.subject();
            if (!authorization.isEmpty() && !authorization.equals("a=" + name)) {
                String error =
                        "Authentication failed: Client requested an authorization id (%s) that is different from the token's principal name (%s)"
                                .formatted(authorization.replaceFirst("^a=", ""), name);
                return new Rejected(error, LogText.line(error));
            }
            properties.put(CompletedSaslServer.TOKEN, token);
            completed = new CompletedSaslServer(OAuthSetup.MECHANISM, name, properties);
            return new Accepted(new byte[0], new Principal("User", name), token.expiresMs());
        }

        @Override
        public @Nullable SaslServer saslServer() {
            return completed;
        }

        @Override
        public void dispose() {
            completed = null;
        }
    }
}
