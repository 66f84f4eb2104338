package dev.odradek.broker.plugin.kafka;

import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.SecurityProtocol;
import dev.odradek.broker.config.setting.InvalidSettingException;
import dev.odradek.broker.config.table.SslSettings;
import dev.odradek.broker.security.tls.TlsEnginePlugin;
import dev.odradek.broker.security.tls.TlsPrincipalResolver;
import dev.odradek.broker.security.tls.TlsSettings;
import java.util.Map;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import org.apache.kafka.common.network.ConnectionMode;
import org.apache.kafka.common.security.ssl.SslFactory;

/// Creates a listener's SSL engines with a custom SslEngineFactory. This goes through Kafka's
/// SslFactory, which also validates new certificates. There is one factory for accepted connections
/// and one for outgoing connections. Source: Kafka 4.3.1 SslChannelBuilder.
final class KafkaEngines implements TlsEnginePlugin, AutoCloseable {
    private final TlsSettings settings;
    private final TlsPrincipalResolver names;
    private final SslFactory server;
    private final SslFactory client;

    /// @throws InvalidSettingException if the class cannot be used
    KafkaEngines(BrokerConfig config, TlsSettings settings) {
        this.settings = settings;
        this.names = settings.principalResolver();
        boolean usesSasl =
                config.listeners().protocol(settings.listener()) == SecurityProtocol.SASL_SSL;
        boolean hasClientAuthSetting =
                config.isSetForListener(settings.listener(), SslSettings.SSL_CLIENT_AUTH);
        this.server =
                new SslFactory(
                        ConnectionMode.SERVER,
                        usesSasl && !hasClientAuthSetting ? "none" : null,
                        false);
        this.client = new SslFactory(ConnectionMode.CLIENT);
        var _ =
                callChecked(() -> {
                    server.configure(configs(config));
                    client.configure(configs(config));
                    return true;
                });
    }

    private Map<String, Object> configs(BrokerConfig config) {
        return ListenerConfigs.of(config, settings.listener());
    }

    private <R> R callChecked(Supplier<R> work) {
        try {
            return Plugin.withPluginClassLoader(work);
        } catch (InvalidSettingException e) {
            throw e;
        } catch (RuntimeException | LinkageError e) {
            String problem =
                    "fix the class or its settings, or add its jar to CLASSPATH: "
                            + Plugin.describe(e);
            throw InvalidSettingException.external(
                    settings.invalid(SslSettings.SSL_ENGINE_FACTORY_CLASS, problem).line());
        }
    }

    @Override
    public SSLEngine server(String peerHost, int peerPort) {
        return Plugin.withPluginClassLoader(() -> server.createSslEngine(peerHost, peerPort));
    }

    @Override
    public SSLEngine client(String peerHost, int peerPort) {
        return Plugin.withPluginClassLoader(() -> client.createSslEngine(peerHost, peerPort));
    }

    @Override
    public TlsPrincipalResolver principalResolver() {
        return names;
    }

    @Override
    public void check(BrokerConfig proposed) {
        var _ =
                callChecked(() -> {
                    Map<String, Object> configs = configs(proposed);
                    server.validateReconfiguration(configs);
                    client.validateReconfiguration(configs);
                    return true;
                });
    }

    @Override
    public void reconfigure(BrokerConfig changed) {
        var _ =
                callChecked(() -> {
                    Map<String, Object> configs = configs(changed);
                    server.reconfigure(configs);
                    client.reconfigure(configs);
                    return true;
                });
    }

    @Override
    public void close() {
        var _ =
                Plugin.withPluginClassLoader(() -> {
                    server.close();
                    client.close();
                    return true;
                });
    }
}
