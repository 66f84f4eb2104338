package dev.odradek.broker.security.sasl;

import dev.odradek.base.net.IpAddresses;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.setting.Password;
import dev.odradek.broker.config.setting.Setting;
import dev.odradek.broker.config.table.SaslSettings;
import dev.odradek.broker.security.sasl.mechanism.JaasConfig;
import dev.odradek.broker.security.sasl.mechanism.JaasEntry;
import dev.odradek.broker.security.sasl.oauth.OAuthExtensions;
import dev.odradek.broker.security.sasl.oauth.OAuthSetup;
import dev.odradek.broker.security.sasl.oauth.SignatureRequirement;
import dev.odradek.broker.security.sasl.oauth.UnsecuredTokenValidator;
import dev.odradek.broker.security.sasl.oauth.UnverifiedClaims;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Finds the SASL settings and JAAS options that Kafka accepts but ignores. Applying or rejecting
/// them would break configurations that work with Kafka, so the node only logs a warning for them
/// at startup. The warnings also include those of [SignatureRequirement] and [UnverifiedClaims],
/// and those of OAuth endpoints without TLS.
final class SaslWarnings {
    private static final List<Setting<?>> CLASSES =
            List.of(
                    SaslSettings.SASL_SERVER_CALLBACK_HANDLER_CLASS,
                    SaslSettings.SASL_LOGIN_CLASS,
                    SaslSettings.SASL_LOGIN_CALLBACK_HANDLER_CLASS);

    private static final List<Setting<@Nullable String>> ENDPOINTS =
            List.of(
                    SaslSettings.SASL_OAUTHBEARER_JWKS_ENDPOINT_URL,
                    SaslSettings.SASL_OAUTHBEARER_TOKEN_ENDPOINT_URL);

    private static final Set<String> PASSWORD_OPTIONS = Set.of("username", "password");
    private static final Set<String> CLIENT_OPTIONS = Set.of("clientId", "clientSecret", "scope");

    /// The `ssl.*` options for the connection to an OAuth provider.
    private static final List<String> TLS_OPTIONS =
            List.of(
                    "ssl.keystore.type",
                    "ssl.keystore.location",
                    "ssl.keystore.password",
                    "ssl.keystore.key",
                    "ssl.keystore.certificate.chain",
                    "ssl.key.password",
                    "ssl.keymanager.algorithm",
                    "ssl.truststore.type",
                    "ssl.truststore.location",
                    "ssl.truststore.password",
                    "ssl.truststore.certificates",
                    "ssl.trustmanager.algorithm",
                    "ssl.protocol",
                    "ssl.provider",
                    "ssl.enabled.protocols",
                    "ssl.cipher.suites",
                    "ssl.secure.random.implementation");

    private SaslWarnings() {}

    /// Returns the warnings for a mechanism that is enabled on a listener.
    static List<String> of(SaslPlugins plugins) {
        List<String> warnings = new ArrayList<>();
        unprefixed(plugins, SaslSettings.SASL_JAAS_CONFIG, warnings);
        if (!plugins.mechanism().equals(OAuthSetup.MECHANISM)) {
            CLASSES.forEach(setting -> unprefixed(plugins, setting, warnings));
        } else if (!plugins.acceptsUnsecuredTokens()) {
            oauth(plugins, warnings);
        }
        // Custom classes may have options of their own.
        if (!plugins.usesKafkaServer()
                && (!plugins.usesKafkaClient() || plugins.sendsUnsecuredTokens())) {
            unusedOptions(plugins, warnings);
        }
        return warnings;
    }

    private static void oauth(SaslPlugins plugins, List<String> warnings) {
        BrokerConfig config = plugins.config();
        warnings.addAll(new SignatureRequirement(config, plugins.listener()).warnings());
        for (var setting : ENDPOINTS) {
            if (isUnencrypted(OAuthSetup.get(config, plugins.listener(), setting))) {
                warnings.add(
                        ("%s of listener %s uses HTTP, so keys and tokens can be read or replaced on"
                                        + " the network: use an HTTPS URL")
                                .formatted(setting, plugins.listener()));
            }
        }
        if (!plugins.usesKafkaServer()) {
            warnings.addAll(new UnverifiedClaims(config, plugins.listener()).warnings());
        }
    }

    private static boolean isUnencrypted(@Nullable String url) {
        if (url == null || !url.toLowerCase(Locale.ROOT).startsWith("http:")) {
            return false;
        }
        try {
            String host = new URI(url).getHost();
            return host == null || !IpAddresses.isLoopback(host);
        } catch (URISyntaxException _) {
            return true;
        }
    }

    private static void unprefixed(SaslPlugins plugins, Setting<?> setting, List<String> warnings) {
        BrokerConfig config = plugins.config();
        String name = config.nameForListener(plugins.listener(), setting);
        String prefixed =
                BrokerConfig.ofMechanism(plugins.listener(), plugins.mechanism(), setting);
        if (config.effective().containsKey(name) && !config.effective().containsKey(prefixed)) {
            warnings.add(
                    "%s does not apply to %s on listener %s, as in Kafka: set %s instead"
                            .formatted(name, plugins.mechanism(), plugins.listener(), prefixed));
        }
    }

    private static void unusedOptions(SaslPlugins plugins, List<String> warnings) {
        Set<String> unused = new TreeSet<>();
        for (JaasEntry entry :
                JaasConfig.entries(plugins.config(), plugins.listener(), plugins.mechanism())) {
            if (plugins.mechanism().startsWith(entry.module().name())) {
                entry.options().keySet().stream()
                        .filter(option -> !isUsed(plugins, entry, option))
                        .map(option -> followsQuote(plugins, option) ? Password.HIDDEN : option)
                        .forEach(unused::add);
            }
        }
        if (!unused.isEmpty()) {
            warnings.add(
                    "JAAS options for %s on listener %s have no effect, as in Kafka: %s"
                            .formatted(
                                    plugins.mechanism(),
                                    plugins.listener(),
                                    String.join(", ", unused)));
        }
    }

    /// An unescaped quote can turn the rest of a password into a well-formed option.
    private static boolean followsQuote(SaslPlugins plugins, String option) {
        Password inline =
                plugins.config()
                        .getForMechanism(
                                plugins.listener(),
                                plugins.mechanism(),
                                SaslSettings.SASL_JAAS_CONFIG);
        return inline != null
                && (inline.secret().contains('"' + option)
                        || inline.secret().contains("'" + option));
    }

    private static boolean isUsed(SaslPlugins plugins, JaasEntry entry, String option) {
        return switch (entry.module()) {
            case PLAIN -> PASSWORD_OPTIONS.contains(option) || option.startsWith("user_");
            case SCRAM -> PASSWORD_OPTIONS.contains(option) || option.equals("tokenauth");
            case OAUTHBEARER ->
                    CLIENT_OPTIONS.contains(option)
                            || TLS_OPTIONS.contains(option)
                            || option.startsWith(OAuthExtensions.OPTION_PREFIX)
                            || option.startsWith(OAuthSetup.UNSECURED_LOGIN_OPTIONS)
                            || (UnsecuredTokenValidator.OPTIONS.contains(option)
                                    && plugins.acceptsUnsecuredTokens());
            case KERBEROS, OF_USER -> true;
        };
    }
}
