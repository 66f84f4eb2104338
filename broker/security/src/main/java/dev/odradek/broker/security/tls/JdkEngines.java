package dev.odradek.broker.security.tls;

import dev.odradek.broker.config.setting.InvalidSettingException;
import dev.odradek.broker.config.setting.Setting;
import dev.odradek.broker.config.table.SslSettings;
import java.security.KeyManagementException;
import java.util.List;
import java.util.function.Consumer;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.TrustManager;

/// Creates JSSE engines that are configured as Kafka configures them. An engine can resume only the
/// TLS sessions of engines that the same instance created. Thread-safe.
///
/// Source: Kafka DefaultSslEngineFactory.
public final class JdkEngines {
    private final TlsSettings settings;
    private final SSLContext context;

    /// Validates peers with the trust managers of `credentials`.
    public JdkEngines(TlsCredentials credentials) {
        this(credentials, credentials.trusted().getTrustManagers());
    }

    /// Validates peers with `trust`.
    public JdkEngines(TlsCredentials credentials, TrustManager... trust) {
        settings = credentials.settings();
        context = settings.context();
        KeyManagerFactory keys = credentials.keys();
        try {
            context.init(keys == null ? null : keys.getKeyManagers(), trust, settings.random());
        } catch (KeyManagementException e) {
            throw settings.invalid(SslSettings.SSL_PROTOCOL, String.valueOf(e.getMessage()));
        }
    }

    /// Returns an engine for an accepted connection.
    public SSLEngine server() {
        SSLEngine engine = context.createSSLEngine();
        engine.setUseClientMode(false);
        switch (settings.clientAuth()) {
            case REQUIRED -> engine.setNeedClientAuth(true);
            case REQUESTED -> engine.setWantClientAuth(true);
            case NONE -> {}
        }
        return restrict(engine);
    }

    /// Returns an engine for a connection to another node.
    public SSLEngine client(String host, int port) {
        SSLEngine engine = context.createSSLEngine(host, port);
        engine.setUseClientMode(true);
        SSLParameters parameters = engine.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm(settings.endpointIdentification());
        engine.setSSLParameters(parameters);
        return restrict(engine);
    }

    /// @throws InvalidSettingException if the JVM does not know a configured protocol or cipher
    ///   suite, or disables all of them
    void check() {
        try {
            server().beginHandshake();
        } catch (SSLException e) {
            throw settings.invalid(
                    settings.cipherSuites().isEmpty()
                            ? SslSettings.SSL_ENABLED_PROTOCOLS
                            : SslSettings.SSL_CIPHER_SUITES,
                    e.getMessage() + "; check jdk.tls.disabledAlgorithms of this JVM");
        }
    }

    private SSLEngine restrict(SSLEngine engine) {
        apply(SslSettings.SSL_ENABLED_PROTOCOLS, engine::setEnabledProtocols);
        apply(SslSettings.SSL_CIPHER_SUITES, engine::setEnabledCipherSuites);
        return engine;
    }

    private void apply(Setting<List<String>> setting, Consumer<String[]> setter) {
        List<String> names = settings.get(setting);
        try {
            if (!names.isEmpty()) {
                setter.accept(names.toArray(String[]::new));
            }
        } catch (IllegalArgumentException e) {
            throw settings.invalid(setting, String.valueOf(e.getMessage()));
        }
    }
}
