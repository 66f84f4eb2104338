package org.example;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.UnsupportedCallbackException;
import javax.security.auth.login.AppConfigurationEntry;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerToken;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerValidatorCallback;

/// A custom OAUTHBEARER callback handler for tokens that are not JWTs, like one that queries the
/// issuer. It accepts each token that starts with `alice` only once.
public class OpaqueTokens implements AuthenticateCallbackHandler {
    /// The token for which the handler throws [#FAILURE].
    public static final String FAILING = "failing-token";

    public static final String FAILURE = "The issuer is unreachable";

    /// A token with this prefix and a local port blocks until that port closes the connection.
    public static final String SLOW = "slow-";

    private final Set<String> used = ConcurrentHashMap.newKeySet();

    private record Token(
            String value,
            Set<String> scope,
            long lifetimeMs,
            String principalName,
            Long startTimeMs)
            implements OAuthBearerToken {}

    @Override
    public void configure(
            Map<String, ?> configs, String mechanism, List<AppConfigurationEntry> entries) {}

    @Override
    public void handle(Callback[] callbacks) throws IOException, UnsupportedCallbackException {
        for (Callback callback : callbacks) {
            if (!(callback instanceof OAuthBearerValidatorCallback validation)) {
                throw new UnsupportedCallbackException(callback);
            }
            String value = validation.tokenValue();
            if (value.equals(FAILING)) {
                throw new IOException(FAILURE);
            }
            if (value.startsWith(SLOW)) {
                int port = Integer.parseInt(value.substring(SLOW.length()));
                try (var issuer = new Socket(InetAddress.getLoopbackAddress(), port)) {
                    issuer.setSoTimeout(60_000);
                    var _ = issuer.getInputStream().read();
                }
            }
            if (value.startsWith("alice") && used.add(value)) {
                long nowMs = System.currentTimeMillis();
                validation.token(new Token(value, Set.of(), nowMs + 3_600_000, "alice", nowMs));
            } else {
                validation.error("invalid_token", null, null);
            }
        }
    }

    @Override
    public void close() {}
}
