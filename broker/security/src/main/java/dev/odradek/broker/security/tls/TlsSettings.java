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

/// What the `ssl.*` settings say for one listener, those that it has for itself first. They hold
/// for connections that come in through it, and for those that this node opens to the listener of
/// that name on others.
///
/// Source: Kafka DefaultSslEngineFactory, ChannelBuilders.
///
/// @param listener its name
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

    /// Whether a client shows a certificate.
    public enum ClientAuth {
        NONE,
        REQUESTED,
        REQUIRED
    }

    <T extends @Nullable Object> T get(Setting<T> setting) {
        return config.getForListener(listener, setting);
    }

    /// The inputs of [Credentials]: settings, and the stamps of the stores' files. Equal as long as
    /// there is nothing new to read.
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
            return null; // whoever reads it says so
        }
    }

    /// Who clients are: what their certificates say, unless they log in by SASL.
    public ClientNames clientNames() {
        if (hasLogins() || config.hasOwnPrincipals(listener)) {
            return ClientNames.NONE;
        }
        Setting<String> setting = SslSettings.SSL_PRINCIPAL_MAPPING_RULES;
        try {
            return ClientNames.bySubject(new PrincipalMapping(get(setting)));
        } catch (IllegalArgumentException e) {
            throw refusal(setting, String.valueOf(e.getMessage()));
        }
    }

    private boolean hasLogins() {
        return config.listeners().protocol(listener) == SecurityProtocol.SASL_SSL;
    }

    /// What is asked of clients. Where they log in by SASL, only the listener's own setting counts.
    public ClientAuth clientAuth() {
        Setting<String> setting = SslSettings.SSL_CLIENT_AUTH;
        boolean counts = !hasLogins() || config.isSetForListener(listener, setting);
        return switch (counts ? get(setting) : "none") {
            case "required" -> ClientAuth.REQUIRED;
            case "requested" -> ClientAuth.REQUESTED;
            default -> ClientAuth.NONE;
        };
    }

    /// How the host of another node is checked against its certificate; null for not at all.
    public @Nullable String endpointIdentification() {
        String algorithm = get(SslSettings.SSL_ENDPOINT_IDENTIFICATION_ALGORITHM);
        return algorithm.isBlank() ? null : algorithm;
    }

    /// TLS versions to offer, by their JDK names; at least one.
    public List<String> protocols() {
        List<String> enabled = get(SslSettings.SSL_ENABLED_PROTOCOLS);
        return enabled.isEmpty()
                ? List.of(context().getDefaultSSLParameters().getProtocols())
                : enabled;
    }

    /// Cipher suites to offer, by their JDK names; empty for those of the engine.
    public List<String> cipherSuites() {
        return get(SslSettings.SSL_CIPHER_SUITES);
    }

    /// The security provider that is asked for; null where any will do.
    public @Nullable Provider provider() {
        String name = get(SslSettings.SSL_PROVIDER);
        if (name == null) {
            return null;
        }
        Provider provider = Security.getProvider(name);
        if (provider == null) {
            throw refusal(SslSettings.SSL_PROVIDER, "this JVM has no such provider");
        }
        return provider;
    }

    /// The source of random numbers that is asked for; null where any will do.
    public @Nullable SecureRandom random() {
        String name = get(SslSettings.SSL_SECURE_RANDOM_IMPLEMENTATION);
        try {
            return name == null ? null : SecureRandom.getInstance(name);
        } catch (GeneralSecurityException _) {
            throw refusal(
                    SslSettings.SSL_SECURE_RANDOM_IMPLEMENTATION,
                    "this JVM has no such source of random numbers");
        }
    }

    /// @throws InvalidSettingException when a setting is there that nothing acts on, or none that
    ///   this JVM knows
    void check() {
        if (hasOwnEngines()) {
            throw refusal(
                    SslSettings.SSL_ENGINE_FACTORY_CLASS,
                    "a running listener cannot change its engine factory: set it in the properties"
                            + " file and restart the node");
        }
        context();
    }

    /// Whether a class of the user's makes the engines, and reads the certificates.
    public boolean hasOwnEngines() {
        String factory = get(SslSettings.SSL_ENGINE_FACTORY_CLASS);
        return factory != null && !factory.equals(DEFAULT_ENGINES);
    }

    /// Whether TLS and its random numbers are left to the JDK's own providers.
    public boolean usesStandardProviders() {
        return config.get(SecuritySettings.SECURITY_PROVIDERS) == null
                && provider() == null
                && random() == null
                && isStandard(context().getProvider());
    }

    /// Whether `provider` is the JDK's own provider of TLS.
    static boolean isStandard(Provider provider) {
        return provider.getName().equals("SunJSSE");
    }

    /// A new context, not yet initialized.
    SSLContext context() {
        String protocol = get(SslSettings.SSL_PROTOCOL);
        Provider provider = provider();
        try {
            return provider == null
                    ? SSLContext.getInstance(protocol)
                    : SSLContext.getInstance(protocol, provider);
        } catch (GeneralSecurityException _) {
            throw refusal(
                    SslSettings.SSL_PROTOCOL, "this JVM has no such protocol; TLSv1.3 is usual");
        }
    }

    /// The line for people about a setting of this listener that cannot be used.
    ///
    /// @param why and what to do
    public InvalidSettingException refusal(Setting<?> setting, String why) {
        Object value = setting.isSensitive() ? null : get(setting);
        return new InvalidSettingException(
                config.nameForListener(listener, setting)
                        + (value == null ? "" : "=" + value)
                        + " cannot be used for listener "
                        + listener
                        + ": "
                        + why);
    }
}
