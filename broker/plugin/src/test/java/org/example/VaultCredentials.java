package org.example;

import java.util.List;
import java.util.Map;
import java.util.Set;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.PasswordCallback;
import javax.security.auth.callback.UnsupportedCallbackException;
import javax.security.auth.login.AppConfigurationEntry;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerToken;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerTokenCallback;

/// A custom callback handler that supplies a node's password or token.
public class VaultCredentials implements AuthenticateCallbackHandler {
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
    public void handle(Callback[] callbacks) throws UnsupportedCallbackException {
        long nowMs = System.currentTimeMillis();
        for (Callback callback : callbacks) {
            switch (callback) {
                case NameCallback name -> name.setName("node");
                case PasswordCallback password ->
                        password.setPassword("vault-password".toCharArray());
                case OAuthBearerTokenCallback token ->
                        token.token(
                                new Token(
                                        "vault-token", Set.of(), nowMs + 3_600_000, "node", nowMs));
                default -> throw new UnsupportedCallbackException(callback);
            }
        }
    }

    @Override
    public void close() {}
}
