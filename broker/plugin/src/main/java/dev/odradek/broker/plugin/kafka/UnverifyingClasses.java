package dev.odradek.broker.plugin.kafka;

import static dev.odradek.broker.config.table.SaslSettings.SASL_OAUTHBEARER_JWT_VALIDATOR_CLASS;
import static dev.odradek.broker.config.table.SaslSettings.SASL_SERVER_CALLBACK_HANDLER_CLASS;

import dev.odradek.broker.security.sasl.oauth.SignatureRequirement;
import java.util.Map;
import javax.security.auth.callback.Callback;
import org.apache.kafka.common.security.oauthbearer.ClientJwtValidator;
import org.apache.kafka.common.security.oauthbearer.DefaultJwtValidator;
import org.apache.kafka.common.security.oauthbearer.internals.unsecured.OAuthBearerUnsecuredValidatorCallbackHandler;

/// Applies the [SignatureRequirement] to a listener that runs on Kafka's classes. A custom class
/// with its own `handle` or `validate` method is responsible for the tokens that it accepts.
final class UnverifyingClasses {
    private static final String VALIDATOR = SASL_OAUTHBEARER_JWT_VALIDATOR_CLASS.name();

    private UnverifyingClasses() {}

    /// Replaces the client's validator in `configs` with Kafka's default, which verifies signatures
    /// if there is a JWKS URL.
    ///
    /// @param configs the settings for the server callback handler
    /// @throws dev.odradek.broker.config.setting.InvalidSettingException if a class that cannot be
    ///   replaced would ignore the listener's keys
    static void exclude(
            Class<?> handler, Map<String, Object> configs, SignatureRequirement requirement)
            throws NoSuchMethodException {
        Class<?> unsecured = OAuthBearerUnsecuredValidatorCallbackHandler.class;
        if (runsMethodOf(handler, unsecured, "handle", Callback[].class)) {
            requirement.rejectUnverifying(SASL_SERVER_CALLBACK_HANDLER_CLASS, handler.getName());
        }
        if (configs.get(VALIDATOR) == ClientJwtValidator.class) {
            configs.put(VALIDATOR, DefaultJwtValidator.class);
        } else if (configs.get(VALIDATOR) instanceof Class<?> validator
                && runsMethodOf(validator, ClientJwtValidator.class, "validate", String.class)) {
            requirement.rejectUnverifying(
                    SASL_OAUTHBEARER_JWT_VALIDATOR_CLASS, validator.getName());
        }
    }

    /// Whether `type` is `base`, or inherits the method from it.
    private static boolean runsMethodOf(
            Class<?> type, Class<?> base, String method, Class<?> parameter)
            throws NoSuchMethodException {
        return base.isAssignableFrom(type)
                && type.getMethod(method, parameter).getDeclaringClass() == base;
    }
}
