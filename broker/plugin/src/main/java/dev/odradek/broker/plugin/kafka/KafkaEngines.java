package dev.odradek.broker.plugin.kafka;

import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.SecurityProtocol;
import dev.odradek.broker.config.setting.InvalidSettingException;
import dev.odradek.broker.config.table.SslSettings;
import dev.odradek.broker.security.tls.ClientNames;
import dev.odradek.broker.security.tls.PluggedEngines;
import dev.odradek.broker.security.tls.TlsSettings;
import java.util.Map;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import org.apache.kafka.common.network.ConnectionMode;
import org.apache.kafka.common.security.ssl.SslFactory;

/// Creates a listener's SSL engines with a custom SslEngineFactory, through Kafka's SslFactory,
/// which creates one factory per direction and validates new certificates. Source: Kafka 4.3.1
/// SslChannelBuilder.
final class KafkaEngines implements PluggedEngines, AutoCloseable {
    private final TlsSettings settings;
    private final ClientNames names;
    private final SslFactory server;
    private final SslFactory client;

    /// @throws InvalidSettingException if the class cannot be used
    KafkaEngines(BrokerConfig config, TlsSettings settings) {
        this.settings = settings;
        this.names = settings.clientNames();
        boolean logsIn =
                config.listeners().protocol(settings.listener()) == SecurityProtocol.SASL_SSL;
        boolean asksCertificates =
                config.isSetForListener(settings.listener(), SslSettings.SSL_CLIENT_AUTH);
        this.server =
                new SslFactory(
                        ConnectionMode.SERVER, logsIn && !asksCertificates ? "none" : null, false);
        this.client = new SslFactory(ConnectionMode.CLIENT);
        var _ =
                trying(() -> {
                    server.configure(configs(config));
                    client.configure(configs(config));
                    return true;
                });
    }

    private Map<String, Object> configs(BrokerConfig config) {
        return ListenerConfigs.of(config, settings.listener());
    }

    private <R> R trying(Supplier<R> work) {
        try {
            return Plugin.amongItsClasses(work);
        } catch (InvalidSettingException e) {
            throw e;
        } catch (RuntimeException | LinkageError e) {
            throw settings.refusal(
                    SslSettings.SSL_ENGINE_FACTORY_CLASS,
                    "fix the class or its settings, or add its jar to CLASSPATH: " + Plugin.line(e));
        }
    }

    @Override
    public SSLEngine server(String peerHost, int peerPort) {
        return Plugin.amongItsClasses(() -> server.createSslEngine(peerHost, peerPort));
    }

    @Override
    public SSLEngine client(String peerHost, int peerPort) {
        return Plugin.amongItsClasses(() -> client.createSslEngine(peerHost, peerPort));
    }

    @Override
    public ClientNames names() {
        return names;
    }

    @Override
    public void check(BrokerConfig wanted) {
        var _ =
                trying(() -> {
                    Map<String, Object> configs = configs(wanted);
                    server.validateReconfiguration(configs);
                    client.validateReconfiguration(configs);
                    return true;
                });
    }

    @Override
    public void settings(BrokerConfig changed) {
        var _ =
                trying(() -> {
                    Map<String, Object> configs = configs(changed);
                    server.reconfigure(configs);
                    client.reconfigure(configs);
                    return true;
                });
    }

    @Override
    public void close() {
        var _ =
                Plugin.amongItsClasses(() -> {
                    server.close();
                    client.close();
                    return true;
                });
    }
}
