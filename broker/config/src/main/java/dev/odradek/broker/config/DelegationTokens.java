package dev.odradek.broker.config;

import dev.odradek.broker.config.setting.Password;
import dev.odradek.broker.config.table.SecuritySettings;
import dev.odradek.controller.spi.TokenSettings;
import dev.odradek.metadata.TokenSecret;
import org.jspecify.annotations.Nullable;

/// What a node's settings say of delegation tokens.
public final class DelegationTokens {
    private DelegationTokens() {}

    /// What brokers and controllers derive the tokens' own secrets from; null when there are to be
    /// no tokens.
    public static @Nullable TokenSecret secret(BrokerConfig config) {
        Password password = config.get(SecuritySettings.DELEGATION_TOKEN_SECRET_KEY);
        return password == null ? null : TokenSecret.of(password.secret());
    }

    /// What a controller needs to know.
    public static TokenSettings settings(BrokerConfig config) {
        return new TokenSettings(
                secret(config),
                config.get(SecuritySettings.DELEGATION_TOKEN_MAX_LIFETIME_MS),
                config.get(SecuritySettings.DELEGATION_TOKEN_EXPIRY_TIME_MS),
                config.get(SecuritySettings.DELEGATION_TOKEN_EXPIRY_CHECK_INTERVAL_MS));
    }
}
