package dev.odradek.broker.security.tls;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.FileStamp;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.SecurityProtocol;
import dev.odradek.broker.config.setting.InvalidSettingException;
import dev.odradek.broker.config.setting.Setting;
import dev.odradek.broker.config.table.SecuritySettings;
import dev.odradek.broker.config.table.SslSettings;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.Provider;
import java.security.SecureRandom;
import java.security.Security;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/// The `ssl.*` settings of one listener, with listener-prefixed values taking precedence. They
/// apply to connections accepted on the listener, and to connections that this node opens to the
/// same listener on other nodes.
///
/// Source: Kafka DefaultSslEngineFactory, ChannelBuilders.
///
/// @param listener the listener name
public record TlsSettings(BrokerConfig config, String listener) {
    private static final String DEFAULT_ENGINES =
            "org.apache.kafka.common.security.ssl.DefaultSslEngineFactory";

    /// Settings that a running listener applies to new connections.
    private static final List<Setting<?>> RECONFIGURABLE =
            List.of(
                    SslSettings.SSL_KEYSTORE_TYPE,
                    SslSettings.SSL_KEYSTORE_LOCATION,
                    SslSettings.SSL_KEYSTORE_PASSWORD,
                    SslSettings.SSL_KEY_PASSWORD,
                    SslSettings.SSL_KEYSTORE_KEY,
                    SslSettings.SSL_KEYSTORE_CERTIFICATE_CHAIN,
                    SslSettings.SSL_TRUSTSTORE_TYPE,
                    SslSettings.SSL_TRUSTSTORE_LOCATION,
                    SslSettings.SSL_TRUSTSTORE_PASSWORD,
                    SslSettings.SSL_TRUSTSTORE_CERTIFICATES,
                    SslSettings.SSL_PROTOCOL,
                    SslSettings.SSL_PROVIDER,
                    SslSettings.SSL_ENABLED_PROTOCOLS,
                    SslSettings.SSL_CIPHER_SUITES,
                    SslSettings.SSL_KEYMANAGER_ALGORITHM,
                    SslSettings.SSL_TRUSTMANAGER_ALGORITHM,
                    SslSettings.SSL_ENDPOINT_IDENTIFICATION_ALGORITHM,
                    SslSettings.SSL_SECURE_RANDOM_IMPLEMENTATION,
                    SslSettings.SSL_ENGINE_FACTORY_CLASS);

    /// Whether clients must present a certificate (`ssl.client.auth`).
    public enum ClientAuth {
        NONE,
        REQUESTED,
        REQUIRED
    }

    <T extends @Nullable Object> T get(Setting<T> setting) {
        return config.getForListener(listener, setting);
    }

    /// Returns the inputs of [TlsCredentials]: the settings, and a [FileStamp] for each store file.
    /// Successive calls return equal lists as long as there is nothing to reload.
    List<@Nullable Object> sources(Disk disk) {
        List<@Nullable Object> sources = new ArrayList<>();
        RECONFIGURABLE.forEach(setting -> sources.add(get(setting)));
        sources.add(clientAuth());
        sources.add(stamp(disk, get(SslSettings.SSL_KEYSTORE_LOCATION)));
        sources.add(stamp(disk, get(SslSettings.SSL_TRUSTSTORE_LOCATION)));
        return sources;
    }

    private static @Nullable FileStamp stamp(Disk disk, @Nullable String location) {
        try {
            return location == null ? null : disk.stamp(Path.of(location));
        } catch (IOException | InvalidPathException _) {
            return null; // The error is reported when the file is read.
        }
    }

    /// Returns the resolver for client principals, which uses their certificates unless SASL or a
    /// custom principal builder determines them.
    public TlsPrincipalResolver principalResolver() {
        if (usesSasl() || config.hasCustomPrincipalBuilder(listener)) {
            return TlsPrincipalResolver.NONE;
        }
        Setting<String> setting = SslSettings.SSL_PRINCIPAL_MAPPING_RULES;
        try {
            return TlsPrincipalResolver.bySubject(new PrincipalMapping(get(setting)));
        } catch (IllegalArgumentException e) {
            throw invalid(setting, String.valueOf(e.getMessage()));
        }
    }

    private boolean usesSasl() {
        return config.listeners().protocols().get(listener) == SecurityProtocol.SASL_SSL;
    }

    /// Returns the client authentication mode. On a SASL_SSL listener, only the listener-prefixed
    /// setting applies.
    public ClientAuth clientAuth() {
        Setting<String> setting = SslSettings.SSL_CLIENT_AUTH;
        boolean applies = !usesSasl() || config.isSetForListener(listener, setting);
        return switch (applies ? get(setting) : "none") {
            case "required" -> ClientAuth.REQUIRED;
            case "requested" -> ClientAuth.REQUESTED;
            default -> ClientAuth.NONE;
        };
    }

    /// Returns the algorithm that verifies the host name of another node against its certificate,
    /// or null if verification is disabled.
    public @Nullable String endpointIdentification() {
        String algorithm = get(SslSettings.SSL_ENDPOINT_IDENTIFICATION_ALGORITHM);
        return algorithm.isBlank() ? null : algorithm;
    }

    /// Returns the enabled TLS versions by their JDK names, or an empty list for the engine's
    /// defaults.
    public List<String> protocols() {
        return get(SslSettings.SSL_ENABLED_PROTOCOLS);
    }

    /// Returns the enabled cipher suites by their JDK names, or an empty list for the engine's
    /// defaults.
    public List<String> cipherSuites() {
        return get(SslSettings.SSL_CIPHER_SUITES);
    }

    /// Returns the configured security provider, or null for the default.
    public @Nullable Provider provider() {
        String name = get(SslSettings.SSL_PROVIDER);
        if (name == null) {
            return null;
        }
        Provider provider = Security.getProvider(name);
        if (provider == null) {
            throw invalid(SslSettings.SSL_PROVIDER, "this JVM has no such security provider");
        }
        return provider;
    }

    /// Returns the configured `SecureRandom` implementation, or null for the default.
    public @Nullable SecureRandom random() {
        String name = get(SslSettings.SSL_SECURE_RANDOM_IMPLEMENTATION);
        try {
            return name == null ? null : SecureRandom.getInstance(name);
        } catch (GeneralSecurityException _) {
            throw invalid(
                    SslSettings.SSL_SECURE_RANDOM_IMPLEMENTATION,
                    "this JVM has no such SecureRandom algorithm");
        }
    }

    /// Validates the settings for use with the built-in TLS engines.
    ///
    /// @throws InvalidSettingException if a custom engine factory is set, because the built-in
    ///   engines would ignore it, or if the JVM does not support the protocol or provider
    void check() {
        if (hasCustomEngineFactory()) {
            throw invalid(
                    SslSettings.SSL_ENGINE_FACTORY_CLASS,
                    "a running listener cannot change its engine factory: set it in the properties"
                            + " file and restart the node");
        }
        context();
    }

    /// Whether a custom class creates the engines and loads the certificates.
    public boolean hasCustomEngineFactory() {
        String factory = get(SslSettings.SSL_ENGINE_FACTORY_CLASS);
        return factory != null && !factory.equals(DEFAULT_ENGINES);
    }

    /// Whether TLS and its random numbers use the JDK's own providers.
    public boolean usesStandardProviders() {
        return config.get(SecuritySettings.SECURITY_PROVIDERS) == null
                && provider() == null
                && random() == null
                && isStandard(context().getProvider());
    }

    /// Whether `provider` is the JDK's own TLS provider.
    static boolean isStandard(Provider provider) {
        return provider.getName().equals("SunJSSE");
    }

    /// Returns a new, uninitialized context.
    SSLContext context() {
        String protocol = get(SslSettings.SSL_PROTOCOL);
        Provider provider = provider();
        try {
            return provider == null
                    ? SSLContext.getInstance(protocol)
                    : SSLContext.getInstance(protocol, provider);
        } catch (GeneralSecurityException _) {
            throw invalid(
                    SslSettings.SSL_PROTOCOL,
                    "this JVM does not support the protocol; the common value is TLSv1.3");
        }
    }

    /// Returns the exception for a setting of this listener that cannot be used.
    ///
    /// @param reason the reason, including how to fix it
    public InvalidSettingException invalid(Setting<?> setting, String reason) {
        Object value = setting.isSensitive() ? null : get(setting);
        return new InvalidSettingException(
                config.nameForListener(listener, setting)
                        + (value == null ? "" : "=" + value)
                        + " cannot be used for listener "
                        + listener
                        + ": "
                        + reason);
    }
}
