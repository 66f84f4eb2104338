package dev.odradek.broker.config;

import dev.odradek.broker.config.setting.Password;
import dev.odradek.broker.config.table.SecuritySettings;
import dev.odradek.controller.spi.TokenSettings;
import dev.odradek.metadata.TokenSecret;
import org.jspecify.annotations.Nullable;

/// Reads the delegation token settings of a node.
public final class DelegationTokens {
    private DelegationTokens() {}

    /// Returns the master secret from which brokers and controllers derive each token's secret, or
    /// null if tokens are disabled.
    public static @Nullable TokenSecret secret(BrokerConfig config) {
        Password password = config.get(SecuritySettings.DELEGATION_TOKEN_SECRET_KEY);
        return password == null ? null : TokenSecret.of(password.secret());
    }

    /// Returns the token settings for a controller.
    public static TokenSettings settings(BrokerConfig config) {
        return new TokenSettings(
                secret(config),
                config.get(SecuritySettings.DELEGATION_TOKEN_MAX_LIFETIME_MS),
                config.get(SecuritySettings.DELEGATION_TOKEN_EXPIRY_TIME_MS),
                config.get(SecuritySettings.DELEGATION_TOKEN_EXPIRY_CHECK_INTERVAL_MS));
    }
}
