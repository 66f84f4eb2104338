package dev.odradek.broker.plugin.kafka;

import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.ClientSecurity;
import dev.odradek.broker.config.setting.InvalidSettingException;
import dev.odradek.broker.config.table.SaslSettings;
import dev.odradek.broker.security.sasl.oauth.SignatureRequirement;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import javax.security.auth.Subject;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.auth.login.Configuration;
import javax.security.auth.login.LoginException;
import org.apache.kafka.common.config.SaslConfigs;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.security.JaasContext;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.authenticator.DefaultLogin;
import org.apache.kafka.common.security.authenticator.LoginManager;
import org.apache.kafka.common.security.authenticator.SaslClientAuthenticator;
import org.apache.kafka.common.security.authenticator.SaslClientCallbackHandler;
import org.apache.kafka.common.security.authenticator.SaslServerCallbackHandler;
import org.apache.kafka.common.security.kerberos.KerberosClientCallbackHandler;
import org.apache.kafka.common.security.kerberos.KerberosLogin;
import org.apache.kafka.common.security.oauthbearer.DefaultJwtRetriever;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginCallbackHandler;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerValidatorCallbackHandler;
import org.apache.kafka.common.security.oauthbearer.internals.OAuthBearerRefreshingLogin;
import org.apache.kafka.common.security.oauthbearer.internals.OAuthBearerSaslClientCallbackHandler;
import org.apache.kafka.common.security.plain.internals.PlainServerCallbackHandler;
import org.jspecify.annotations.Nullable;

/// The objects that Kafka's classes create from the settings of one mechanism on a listener: this
/// node's JAAS login, which also registers the mechanism, and a callback handler. Source: Kafka
/// 4.3.1 SaslChannelBuilder.
record SaslComponents(
        String mechanism,
        Map<String, Object> configs,
        LoginManager login,
        AuthenticateCallbackHandler handler)
        implements AutoCloseable {
    private static final String GSSAPI = "GSSAPI";
    private static final String OAUTHBEARER = "OAUTHBEARER";
    private static final String PLAIN = "PLAIN";
    private static final String SERVER_HANDLER = "sasl.server.callback.handler.class";

    enum Role {
        SERVER,
        CLIENT,
        /// A listener that uses the built-in SASL server with only a custom JAAS login.
        LOGIN_ONLY
    }

    /// Must run with the plug-in class loader as the context class loader.
    ///
    /// @throws InvalidSettingException naming the first step that failed
    static SaslComponents of(BrokerConfig config, String listener, String mechanism, Role role) {
        String step = "loading its settings";
        LoginManager login = null;
        try {
            Map<String, Object> configs = ListenerConfigs.of(config, listener);
            JaasContext jaas =
                    usesClientEntry(config, listener, mechanism)
                            ? JaasContext.loadClientContext(Map.of())
                            : JaasContext.loadServerContext(
                                    new ListenerName(listener), mechanism, configs);
            if (mechanism.equals(OAUTHBEARER)) {
                dropOAuthPrefix(configs);
                if (role == Role.CLIENT) {
                    chooseOAuthLogin(configs, jaas);
                }
            }
            step = "the JAAS login of " + jaas.name();
            login =
                    LoginManager.acquireLoginManager(
                            jaas,
                            mechanism,
                            switch (mechanism) {
                                case GSSAPI -> KerberosLogin.class;
                                case OAUTHBEARER -> OAuthBearerRefreshingLogin.class;
                                default -> DefaultLogin.class;
                            },
                            loginConfigs(configs, mechanism));
            step = "creating its callback handler";
            AuthenticateCallbackHandler handler = handler(configs, mechanism, role == Role.SERVER);
            if (role == Role.SERVER && mechanism.equals(OAUTHBEARER)) {
                UnverifyingClasses.exclude(
                        handler.getClass(), configs, new SignatureRequirement(config, listener));
            }
            step = handler.getClass().getName() + ".configure()";
            try {
                handler.configure(configs, mechanism, jaas.configurationEntries());
            } catch (RuntimeException e) {
                if (!NoAudienceHandler.isNeededAfter(e)) {
                    throw e;
                }
                closeUnconfigured(handler);
                handler =
                        new NoAudienceHandler(
                                handler(configs, mechanism, role == Role.SERVER), listener);
                handler.configure(configs, mechanism, jaas.configurationEntries());
            }
            return new SaslComponents(mechanism, configs, login, handler);
        } catch (LoginException
                | ReflectiveOperationException
                | RuntimeException
                | LinkageError e) {
            if (login != null) {
                login.release();
            }
            if (e instanceof InvalidSettingException invalid) {
                throw invalid;
            }
            throw InvalidSettingException.external(
                    "The SASL mechanism "
                            + mechanism
                            + " of listener "
                            + listener
                            + " cannot be used: "
                            + step
                            + " failed; check its sasl.* settings and CLASSPATH: "
                            + Plugin.describe(e));
        }
    }

    /// Whether a client takes its login from the `KafkaClient` entry of the JAAS file.
    private static boolean usesClientEntry(BrokerConfig config, String listener, String mechanism) {
        return listener.equals(ClientSecurity.LISTENER)
                && config.getForMechanism(listener, mechanism, SaslSettings.SASL_JAAS_CONFIG)
                        == null
                && Configuration.getConfiguration().getAppConfigurationEntry("KafkaClient") != null;
    }

    /// Kafka's login handler also runs the token validator, which must start without an expected
    /// audience as it did before 4.4. There it sees only this node's own token, and admits no
    /// client.
    private static Map<String, Object> loginConfigs(Map<String, Object> configs, String mechanism) {
        return mechanism.equals(OAUTHBEARER)
                ? NoAudienceHandler.allowingAnyAudience(configs, mechanism)
                : configs;
    }

    private static void closeUnconfigured(AuthenticateCallbackHandler handler) {
        try {
            handler.close();
        } catch (RuntimeException _) {
            // A plug-in need not expect close() after its configure() has failed.
        }
    }

    /// Copies the mechanism-prefixed values of some OAUTHBEARER settings to their unprefixed names.
    /// Kafka's classes read only the unprefixed names, so they would silently skip a validator that
    /// is configured with the prefix.
    private static void dropOAuthPrefix(Map<String, Object> configs) {
        for (String setting :
                List.of(
                        SaslConfigs.SASL_OAUTHBEARER_JWT_VALIDATOR_CLASS,
                        SaslConfigs.SASL_OAUTHBEARER_JWT_RETRIEVER_CLASS,
                        SaslConfigs.SASL_LOGIN_REFRESH_WINDOW_FACTOR,
                        SaslConfigs.SASL_LOGIN_REFRESH_WINDOW_JITTER,
                        SaslConfigs.SASL_LOGIN_REFRESH_MIN_PERIOD_SECONDS,
                        SaslConfigs.SASL_LOGIN_REFRESH_BUFFER_SECONDS)) {
            configs.put(setting, value(configs, OAUTHBEARER, setting));
        }
    }

    /// Makes Kafka's classes use the same login settings as the built-in OAUTHBEARER: settings
    /// without the mechanism's prefix apply, and a retriever or token endpoint needs no explicit
    /// handler.
    private static void chooseOAuthLogin(Map<String, Object> configs, JaasContext jaas) {
        String prefix = ListenerName.saslMechanismPrefix(OAUTHBEARER);
        String handler = SaslConfigs.SASL_LOGIN_CALLBACK_HANDLER_CLASS;
        for (String setting : List.of(SaslConfigs.SASL_LOGIN_CLASS, handler)) {
            configs.putIfAbsent(prefix + setting, configs.get(setting));
        }
        boolean hasSource =
                value(configs, OAUTHBEARER, SaslConfigs.SASL_OAUTHBEARER_TOKEN_ENDPOINT_URL) != null
                        || configs.get(SaslConfigs.SASL_OAUTHBEARER_JWT_RETRIEVER_CLASS)
                                != DefaultJwtRetriever.class;
        List<AppConfigurationEntry> entries = jaas.configurationEntries();
        boolean isUnsecured =
                entries.stream()
                        .flatMap(entry -> entry.getOptions().keySet().stream())
                        .anyMatch(option -> option.startsWith("unsecuredLogin"));
        if (hasSource && !isUnsecured && entries.size() == 1) {
            configs.putIfAbsent(prefix + handler, OAuthBearerLoginCallbackHandler.class);
        }
    }

    private static @Nullable Object value(
            Map<String, Object> configs, String mechanism, String setting) {
        Object own = configs.get(ListenerName.saslMechanismPrefix(mechanism) + setting);
        return own == null ? configs.get(setting) : own;
    }

    private static AuthenticateCallbackHandler handler(
            Map<String, Object> configs, String mechanism, boolean isServer)
            throws ReflectiveOperationException {
        Object configured;
        if (!isServer) {
            configured = value(configs, mechanism, SaslConfigs.SASL_CLIENT_CALLBACK_HANDLER_CLASS);
        } else if (mechanism.equals(OAUTHBEARER)) {
            configured = value(configs, mechanism, SERVER_HANDLER);
        } else {
            configured = configs.get(ListenerName.saslMechanismPrefix(mechanism) + SERVER_HANDLER);
        }
        Class<?> type =
                configured instanceof Class<?> found
                        ? found
                        : isServer ? serverHandler(mechanism) : clientHandler(mechanism);
        return type.asSubclass(AuthenticateCallbackHandler.class).getConstructor().newInstance();
    }

    private static Class<?> serverHandler(String mechanism) {
        return switch (mechanism) {
            case PLAIN -> PlainServerCallbackHandler.class;
            // This differs from Kafka's default handler, which accepts unsigned tokens.
            case OAUTHBEARER -> OAuthBearerValidatorCallbackHandler.class;
            case "SCRAM-SHA-256", "SCRAM-SHA-512" ->
                    throw new IllegalArgumentException(
                            "a SASL server from security.providers cannot read the cluster's SCRAM credentials, and needs "
                                    + SERVER_HANDLER);
            default -> SaslServerCallbackHandler.class;
        };
    }

    private static Class<?> clientHandler(String mechanism) {
        return switch (mechanism) {
            case GSSAPI -> KerberosClientCallbackHandler.class;
            case OAUTHBEARER -> OAuthBearerSaslClientCallbackHandler.class;
            default -> SaslClientCallbackHandler.class;
        };
    }

    boolean isKerberos() {
        return mechanism.equals(GSSAPI);
    }

    /// Returns this node's Kerberos principal, as `service/host@REALM`. Read on each call, because
    /// the login may be renewed.
    String principal() {
        return SaslClientAuthenticator.firstPrincipal(login.subject());
    }

    /// Runs `action` as the subject of this node's login.
    <R> R callAsSubject(Callable<R> action) throws Exception {
        try {
            return Subject.callAs(login.subject(), action);
        } catch (CompletionException e) {
            if (e.getCause() instanceof Exception cause) {
                throw cause;
            }
            throw e;
        }
    }

    @Override
    public void close() {
        handler.close();
        login.release();
    }
}
