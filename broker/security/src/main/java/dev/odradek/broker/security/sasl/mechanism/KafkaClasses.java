package dev.odradek.broker.security.sasl.mechanism;

import dev.odradek.broker.config.setting.Setting;
import dev.odradek.broker.config.table.SaslSettings;
import java.util.Map;
import java.util.Set;

/// The Kafka classes that have a built-in equivalent. They are recognized by their exact names: any
/// other class is loaded, regardless of its package. The list must track Kafka's releases.
public final class KafkaClasses {
    private static final String SECURITY = "org.apache.kafka.common.security.";
    private static final String OAUTH = SECURITY + "oauthbearer.";

    public static final String UNSECURED_VALIDATOR_HANDLER =
            OAUTH + "internals.unsecured.OAuthBearerUnsecuredValidatorCallbackHandler";
    public static final String UNSECURED_LOGIN_HANDLER =
            OAUTH + "internals.unsecured.OAuthBearerUnsecuredLoginCallbackHandler";
    public static final String CLIENT_VALIDATOR = OAUTH + "ClientJwtValidator";
    public static final String DEFAULT_RETRIEVER = OAUTH + "DefaultJwtRetriever";
    public static final String FILE_RETRIEVER = OAUTH + "FileJwtRetriever";
    public static final String JWT_BEARER_RETRIEVER = OAUTH + "JwtBearerJwtRetriever";

    private static final String DEFAULT_LOGIN_HANDLER =
            SECURITY + "authenticator.AbstractLogin$DefaultLoginCallbackHandler";

    private static final Map<Setting<?>, Set<String>> SCRAM =
            withPasswords(SECURITY + "scram.internals.ScramServerCallbackHandler");

    private static final Map<Setting<?>, Set<String>> GSSAPI =
            Map.of(
                    SaslSettings.SASL_SERVER_CALLBACK_HANDLER_CLASS,
                    Set.of(SECURITY + "authenticator.SaslServerCallbackHandler"),
                    SaslSettings.SASL_CLIENT_CALLBACK_HANDLER_CLASS,
                    Set.of(SECURITY + "kerberos.KerberosClientCallbackHandler"),
                    SaslSettings.SASL_LOGIN_CLASS,
                    Set.of(SECURITY + "kerberos.KerberosLogin"),
                    SaslSettings.SASL_LOGIN_CALLBACK_HANDLER_CLASS,
                    Set.of(DEFAULT_LOGIN_HANDLER));

    /// The built-in OAUTHBEARER classes, by setting. The names in the `secured` package are the
    /// ones that Kafka 3 used. The built-in validator also replaces the client's, which verifies no
    /// signatures.
    private static final Map<Setting<?>, Set<String>> OAUTHBEARER =
            Map.of(
                    SaslSettings.SASL_SERVER_CALLBACK_HANDLER_CLASS,
                    Set.of(
                            OAUTH + "OAuthBearerValidatorCallbackHandler",
                            OAUTH + "secured.OAuthBearerValidatorCallbackHandler",
                            UNSECURED_VALIDATOR_HANDLER),
                    SaslSettings.SASL_CLIENT_CALLBACK_HANDLER_CLASS,
                    Set.of(OAUTH + "internals.OAuthBearerSaslClientCallbackHandler"),
                    SaslSettings.SASL_LOGIN_CLASS,
                    Set.of(OAUTH + "internals.OAuthBearerRefreshingLogin"),
                    SaslSettings.SASL_LOGIN_CALLBACK_HANDLER_CLASS,
                    Set.of(
                            OAUTH + "OAuthBearerLoginCallbackHandler",
                            OAUTH + "secured.OAuthBearerLoginCallbackHandler"),
                    SaslSettings.SASL_OAUTHBEARER_JWT_VALIDATOR_CLASS,
                    Set.of(
                            OAUTH + "DefaultJwtValidator",
                            OAUTH + "BrokerJwtValidator",
                            CLIENT_VALIDATOR),
                    SaslSettings.SASL_OAUTHBEARER_JWT_RETRIEVER_CLASS,
                    Set.of(
                            DEFAULT_RETRIEVER,
                            OAUTH + "ClientCredentialsJwtRetriever",
                            FILE_RETRIEVER,
                            JWT_BEARER_RETRIEVER));

    private static final Map<String, Map<Setting<?>, Set<String>>> BY_MECHANISM =
            Map.of(
                    "PLAIN",
                    withPasswords(SECURITY + "plain.internals.PlainServerCallbackHandler"),
                    "SCRAM-SHA-256",
                    SCRAM,
                    "SCRAM-SHA-512",
                    SCRAM,
                    "GSSAPI",
                    GSSAPI,
                    "OAUTHBEARER",
                    OAUTHBEARER);

    /// The security providers that Kafka's login modules register.
    public static final Set<String> PROVIDERS =
            Set.of(
                    SECURITY + "plain.internals.PlainSaslServerProvider",
                    SECURITY + "scram.internals.ScramSaslServerProvider",
                    SECURITY + "scram.internals.ScramSaslClientProvider",
                    OAUTH + "internals.OAuthBearerSaslServerProvider",
                    OAUTH + "internals.OAuthBearerSaslClientProvider");

    private KafkaClasses() {}

    private static Map<Setting<?>, Set<String>> withPasswords(String serverHandler) {
        return Map.of(
                SaslSettings.SASL_SERVER_CALLBACK_HANDLER_CLASS,
                Set.of(serverHandler),
                SaslSettings.SASL_CLIENT_CALLBACK_HANDLER_CLASS,
                Set.of(SECURITY + "authenticator.SaslClientCallbackHandler"),
                SaslSettings.SASL_LOGIN_CLASS,
                Set.of(SECURITY + "authenticator.DefaultLogin"),
                SaslSettings.SASL_LOGIN_CALLBACK_HANDLER_CLASS,
                Set.of(DEFAULT_LOGIN_HANDLER));
    }

    public static boolean isBuiltIn(String mechanism) {
        return BY_MECHANISM.containsKey(mechanism);
    }

    /// Whether `className`, as the value of `setting`, is a Kafka class that the built-in mechanism
    /// replaces.
    public static boolean isBuiltIn(String mechanism, Setting<?> setting, String className) {
        return BY_MECHANISM
                .getOrDefault(mechanism, Map.of())
                .getOrDefault(setting, Set.of())
                .contains(className);
    }
}
