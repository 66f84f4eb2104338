package dev.odradek.broker.security.sasl.oauth;

import static dev.odradek.broker.config.table.SaslSettings.SASL_OAUTHBEARER_ALLOW_UNVERIFIED_AUDIENCE;
import static dev.odradek.broker.config.table.SaslSettings.SASL_OAUTHBEARER_ALLOW_UNVERIFIED_ISSUER;
import static dev.odradek.broker.config.table.SaslSettings.SASL_OAUTHBEARER_EXPECTED_AUDIENCE;
import static dev.odradek.broker.config.table.SaslSettings.SASL_OAUTHBEARER_EXPECTED_ISSUER;
import static dev.odradek.broker.config.table.SaslSettings.SASL_OAUTHBEARER_JWKS_ENDPOINT_URL;

import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.setting.Setting;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Finds the claims of signed tokens that a listener leaves unverified without an explicit opt-out.
/// Kafka 4.4 refuses to start in that case. This node only warns, because such a configuration was
/// valid in earlier releases.
public record UnverifiedClaims(BrokerConfig config, String listener) {
    /// Returns one warning per claim.
    public List<String> warnings() {
        List<String> warnings = new ArrayList<>();
        if (get(SASL_OAUTHBEARER_JWKS_ENDPOINT_URL) == null) {
            return warnings;
        }
        if (get(SASL_OAUTHBEARER_EXPECTED_AUDIENCE).isEmpty()
                && !get(SASL_OAUTHBEARER_ALLOW_UNVERIFIED_AUDIENCE)) {
            warnings.add(
                    warning(
                            "only tokens without an audience",
                            SASL_OAUTHBEARER_EXPECTED_AUDIENCE,
                            SASL_OAUTHBEARER_ALLOW_UNVERIFIED_AUDIENCE));
        }
        String issuer = get(SASL_OAUTHBEARER_EXPECTED_ISSUER);
        if ((issuer == null || issuer.isBlank())
                && !get(SASL_OAUTHBEARER_ALLOW_UNVERIFIED_ISSUER)) {
            warnings.add(
                    warning(
                            "tokens of any issuer",
                            SASL_OAUTHBEARER_EXPECTED_ISSUER,
                            SASL_OAUTHBEARER_ALLOW_UNVERIFIED_ISSUER));
        }
        return warnings;
    }

    /// Whether the text is a JWT that has no `aud` claim. The signature is not verified.
    public static boolean isJwtWithoutAudience(String token) {
        try {
            return Jwt.parse(token).claims().get("aud") == null;
        } catch (IllegalArgumentException _) {
            return false;
        }
    }

    private String warning(String accepted, Setting<?> expected, Setting<Boolean> optOut) {
        return "Listener %s accepts %s, and Kafka 4.4 would refuse to start: set %s, or %s=true"
                .formatted(listener, accepted, expected, optOut);
    }

    private <T extends @Nullable Object> T get(Setting<T> setting) {
        return OAuthSetup.get(config, listener, setting);
    }
}
