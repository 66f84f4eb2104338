package dev.odradek.broker.security.sasl;

import static dev.odradek.broker.config.table.SaslSettings.SASL_CLIENT_CALLBACK_HANDLER_CLASS;
import static dev.odradek.broker.config.table.SaslSettings.SASL_LOGIN_CALLBACK_HANDLER_CLASS;
import static dev.odradek.broker.config.table.SaslSettings.SASL_LOGIN_CLASS;
import static dev.odradek.broker.config.table.SaslSettings.SASL_OAUTHBEARER_JWT_RETRIEVER_CLASS;
import static dev.odradek.broker.config.table.SaslSettings.SASL_OAUTHBEARER_JWT_VALIDATOR_CLASS;
import static dev.odradek.broker.config.table.SaslSettings.SASL_OAUTHBEARER_TOKEN_ENDPOINT_URL;
import static dev.odradek.broker.config.table.SaslSettings.SASL_SERVER_CALLBACK_HANDLER_CLASS;

import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.setting.Setting;
import dev.odradek.broker.config.table.SecuritySettings;
import dev.odradek.broker.security.sasl.kerberos.GssapiSetup;
import dev.odradek.broker.security.sasl.mechanism.JaasConfig;
import dev.odradek.broker.security.sasl.mechanism.JaasEntry;
import dev.odradek.broker.security.sasl.mechanism.KafkaClasses;
import dev.odradek.broker.security.sasl.oauth.OAuthSetup;
import java.security.Provider;
import java.security.Security;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Decides whether one mechanism of a listener runs on the built-in implementation, or on Kafka's
/// classes with the configured plug-ins. Kafka's classes are used for everything that the built-in
/// implementation does not support.
record SaslPlugins(BrokerConfig config, String listener, String mechanism) {
    /// Whether Kafka's classes authenticate the clients.
    boolean usesKafkaServer() {
        if (!KafkaClasses.isBuiltIn(mechanism)
                || isCustom(SASL_SERVER_CALLBACK_HANDLER_CLASS)
                || hasCustomProvider("SaslServerFactory")) {
            return true;
        }
        return switch (mechanism) {
            // PLAIN and GSSAPI may depend on the node's own JAAS login. For GSSAPI, that login
            // holds the Kerberos keys.
            case "PLAIN", GssapiSetup.MECHANISM -> hasCustomLogin();
            case OAuthSetup.MECHANISM ->
                    !acceptsUnsecuredTokens()
                            && (isCustom(SASL_OAUTHBEARER_JWT_VALIDATOR_CLASS)
                                    || hasCustomTlsEngines());
            default -> false;
        };
    }

    /// Whether Kafka's classes authenticate this node to others.
    boolean usesKafkaClient() {
        return !KafkaClasses.isBuiltIn(mechanism)
                || isCustom(SASL_CLIENT_CALLBACK_HANDLER_CLASS)
                || hasCustomLogin()
                || hasCustomProvider("SaslClientFactory")
                || (isOAuth()
                        && (sendsUnsecuredTokens()
                                || isCustom(SASL_OAUTHBEARER_JWT_RETRIEVER_CLASS)
                                || hasCustomTlsEngines()));
    }

    /// Whether the node's JAAS login needs Kafka's classes, because it uses a custom login class,
    /// callback handler or login module, or several Kerberos entries.
    boolean hasCustomLogin() {
        List<JaasEntry> entries = entries();
        return isCustom(SASL_LOGIN_CLASS)
                || (isCustom(SASL_LOGIN_CALLBACK_HANDLER_CLASS) && !sendsUnsecuredTokens())
                || count(entries, JaasEntry.Module.OF_USER) > 0
                // With several Kerberos entries, their JAAS control flags determine which ones log
                // in.
                || (mechanism.equals(GssapiSetup.MECHANISM)
                        && count(entries, JaasEntry.Module.KERBEROS) > 1);
    }

    boolean acceptsUnsecuredTokens() {
        return KafkaClasses.UNSECURED_VALIDATOR_HANDLER.equals(
                value(SASL_SERVER_CALLBACK_HANDLER_CLASS));
    }

    /// Whether the node issues its own unsecured tokens from the `unsecuredLogin*` JAAS options.
    /// The presence of these options is not enough to decide this, because Kafka also requires one
    /// on listeners that accept only signed tokens, where it has no effect.
    boolean sendsUnsecuredTokens() {
        if (!isOAuth()) {
            return false;
        }
        String handler = value(SASL_LOGIN_CALLBACK_HANDLER_CLASS);
        if (handler != null) {
            return handler.equals(KafkaClasses.UNSECURED_LOGIN_HANDLER);
        }
        return !JaasEntry.options(entries(), OAuthSetup.UNSECURED_LOGIN_OPTIONS).isEmpty()
                && (value(SASL_OAUTHBEARER_TOKEN_ENDPOINT_URL) == null || acceptsUnsecuredTokens());
    }

    private boolean hasCustomTlsEngines() {
        return JaasEntry.option(entries(), "ssl.engine.factory.class") != null;
    }

    /// Whether a provider of `security.providers` replaces the mechanism.
    private boolean hasCustomProvider(String service) {
        if (config.get(SecuritySettings.SECURITY_PROVIDERS) == null) {
            return false;
        }
        Provider[] providers = Security.getProviders(service + "." + mechanism);
        if (providers == null) {
            return false;
        }
        Class<?> preferred = providers[0].getClass();
        return !preferred.getModule().isNamed()
                && !KafkaClasses.PROVIDERS.contains(preferred.getName());
    }

    private boolean isCustom(Setting<? extends @Nullable String> setting) {
        String className = value(setting);
        return className != null && !KafkaClasses.isBuiltIn(mechanism, setting, className);
    }

    /// Returns the value that applies to the mechanism. As in Kafka, the server callback handler
    /// and the login classes require the mechanism prefix, except for OAUTHBEARER.
    private @Nullable String value(Setting<? extends @Nullable String> setting) {
        String own = config.getForMechanism(listener, mechanism, setting);
        return own == null && (isOAuth() || setting.equals(SASL_CLIENT_CALLBACK_HANDLER_CLASS))
                ? config.getForListener(listener, setting)
                : own;
    }

    private boolean isOAuth() {
        return mechanism.equals(OAuthSetup.MECHANISM);
    }

    private List<JaasEntry> entries() {
        return JaasConfig.entries(config, listener, mechanism);
    }

    private static long count(List<JaasEntry> entries, JaasEntry.Module module) {
        return entries.stream().filter(entry -> entry.module() == module).count();
    }
}
