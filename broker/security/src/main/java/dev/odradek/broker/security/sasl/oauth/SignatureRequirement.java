package dev.odradek.broker.security.sasl.oauth;

import static dev.odradek.broker.config.table.SaslSettings.SASL_OAUTHBEARER_JWKS_ENDPOINT_URL;
import static dev.odradek.broker.config.table.SaslSettings.SASL_OAUTHBEARER_JWT_VALIDATOR_CLASS;

import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.setting.InvalidSettingException;
import dev.odradek.broker.config.setting.Setting;
import dev.odradek.broker.security.sasl.mechanism.KafkaClasses;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The rule that a listener with a JWKS URL verifies the signature of every token, with the
/// built-in mechanism and with Kafka's classes alike. Two of those classes verify none:
///
/// - `ClientJwtValidator` is never applied to the tokens of clients. Clients with signed tokens
///   notice nothing, so the node only warns.
/// - The unsecured handler accepts only unsigned tokens. Replacing it would lock out all clients of
///   the listener, so the node refuses to start.
public record SignatureRequirement(BrokerConfig config, String listener) {
    /// Rejects a class that verifies no signatures, if the listener has a JWKS URL.
    ///
    /// @param setting the setting that names the class
    /// @throws InvalidSettingException if the listener has a JWKS URL
    public void rejectUnverifying(Setting<?> setting, String className) {
        if (hasKeys()) {
            throw new InvalidSettingException(
                    ("Listener %s has %s, but its %s=%s verifies no signatures, so any client could"
                                    + " forge a token: remove that setting, or to accept such"
                                    + " tokens, set %s to an empty value")
                            .formatted(
                                    listener,
                                    SASL_OAUTHBEARER_JWKS_ENDPOINT_URL,
                                    setting,
                                    className,
                                    BrokerConfig.ofMechanism(
                                            listener,
                                            OAuthSetup.MECHANISM,
                                            SASL_OAUTHBEARER_JWKS_ENDPOINT_URL)));
        }
    }

    /// Returns a warning if the listener overrules its validator class.
    public List<String> warnings() {
        String validator = get(SASL_OAUTHBEARER_JWT_VALIDATOR_CLASS);
        return hasKeys() && validator.equals(KafkaClasses.CLIENT_VALIDATOR)
                ? List.of(
                        ("Listener %s does not apply %s=%s to the tokens of clients, because that"
                                        + " class verifies no signatures. Remove the setting: with"
                                        + " it, Kafka 4.4 accepts forged tokens")
                                .formatted(
                                        listener, SASL_OAUTHBEARER_JWT_VALIDATOR_CLASS, validator))
                : List.of();
    }

    private boolean hasKeys() {
        String url = get(SASL_OAUTHBEARER_JWKS_ENDPOINT_URL);
        return url != null && !url.isBlank();
    }

    private <T extends @Nullable Object> T get(Setting<T> setting) {
        return OAuthSetup.get(config, listener, setting);
    }
}
