package dev.odradek.broker.plugin;

import static java.util.Objects.requireNonNull;

import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.file.ValueSource;
import dev.odradek.broker.config.setting.InvalidSettingException;
import dev.odradek.broker.config.setting.Setting;
import dev.odradek.broker.config.table.GroupSettings;
import dev.odradek.broker.config.table.MetricSettings;
import dev.odradek.broker.config.table.NodeSettings;
import dev.odradek.broker.config.table.QuotaSettings;
import dev.odradek.broker.config.table.SecuritySettings;
import dev.odradek.broker.config.table.SslSettings;
import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.dispatch.PrincipalBuilder;
import dev.odradek.broker.logging.ConfiguredLog;
import dev.odradek.broker.logging.ConfiguredLog.UnusableConfigurationException;
import dev.odradek.broker.security.acl.PluggedAuthorizer;
import dev.odradek.broker.security.assembly.SecurityPlugins;
import dev.odradek.broker.security.quota.PluggedQuotas;
import dev.odradek.broker.security.sasl.PluggedSasl;
import dev.odradek.broker.security.sasl.mechanism.ClientMechanism;
import dev.odradek.broker.security.sasl.mechanism.ServerMechanism;
import dev.odradek.broker.security.tls.PluggedEngines;
import dev.odradek.broker.security.tls.TlsSettings;
import dev.odradek.broker.telemetry.PluggedReceivers;
import dev.odradek.controller.spi.ConfigPolicy;
import dev.odradek.controller.spi.TopicPolicy;
import dev.odradek.groups.assignor.Assignor;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Loads and owns the plug-ins of a node. A class that cannot serve the purpose of its setting
/// causes an [dev.odradek.broker.config.setting.InvalidSettingException] with a one-line message.
public final class Plugins implements SecurityPlugins, AutoCloseable {
    private @Nullable PluginLoader loader;
    private @Nullable Adapters adapters;
    private @Nullable ReportedNode reported;
    private volatile @Nullable PluggedReporters reporters;

    /// Loads the logging configuration named by the system properties.
    ///
    /// @param changed called whenever the configuration file changes
    public ConfiguredLog log(Runnable changed) throws UnusableConfigurationException {
        try {
            return loader().log(changed);
        } catch (InvalidSettingException e) {
            throw new UnusableConfigurationException(e.line());
        }
    }

    /// Creates the plug-in of `create.topic.policy.class.name`.
    public TopicPolicy topicPolicy(BrokerConfig config) {
        PluginClass named = PluginClass.of(config, NodeSettings.CREATE_TOPIC_POLICY_CLASS_NAME);
        return named == null
                ? TopicPolicy.NONE
                : adapters(named).topicPolicy(named, config.fileValues());
    }

    /// Creates the plug-in of `alter.config.policy.class.name`.
    public ConfigPolicy configPolicy(BrokerConfig config) {
        PluginClass named = PluginClass.of(config, NodeSettings.ALTER_CONFIG_POLICY_CLASS_NAME);
        return named == null
                ? ConfigPolicy.NONE
                : adapters(named).configPolicy(named, config.fileValues());
    }

    /// Creates the plug-in of `authorizer.class.name`, which must be set.
    ///
    /// @param role the role of the node that the authorizer serves
    @Override
    public PluggedAuthorizer authorizer(BrokerConfig config, ListenerRole role) {
        var named =
                new PluginClass(
                        SecuritySettings.AUTHORIZER_CLASS_NAME.name(),
                        config.get(SecuritySettings.AUTHORIZER_CLASS_NAME));
        return adapters(named).authorizer(named, config, role);
    }

    /// Creates the plug-in of `principal.builder.class` for one listener.
    @Override
    public PrincipalBuilder principalBuilder(BrokerConfig config, String listener) {
        var named =
                new PluginClass(
                        SecuritySettings.PRINCIPAL_BUILDER_CLASS.name(),
                        config.getForListener(listener, SecuritySettings.PRINCIPAL_BUILDER_CLASS));
        return adapters(named).principalBuilder(named, config, listener);
    }

    /// Returns the custom SASL classes, which are loaded on first use.
    @Override
    public PluggedSasl sasl(BrokerConfig config) {
        return new PluggedSasl() {
            private @Nullable PluggedSasl loaded;

            private synchronized PluggedSasl loaded(String mechanism) {
                if (loaded == null) {
                    loaded = adapters(new PluginClass("SASL", mechanism)).sasl(config);
                }
                return loaded;
            }

            @Override
            public ServerMechanism server(String listener, String mechanism) {
                return loaded(mechanism).server(listener, mechanism);
            }

            @Override
            public ClientMechanism client(String listener, String mechanism) {
                return loaded(mechanism).client(listener, mechanism);
            }

            @Override
            public void login(String listener, String mechanism) {
                loaded(mechanism).login(listener, mechanism);
            }
        };
    }

    /// Creates a plug-in listed in `group.consumer.assignors`.
    public Assignor assignor(BrokerConfig config, String className) {
        var named = new PluginClass(GroupSettings.GROUP_CONSUMER_ASSIGNORS.name(), className);
        return adapters(named).assignor(named, config.fileValues());
    }

    /// Creates the plug-in of `client.quota.callback.class`, which must be set.
    @Override
    public PluggedQuotas quotas(BrokerConfig config, String clusterId) {
        PluginClass named =
                requireNonNull(PluginClass.of(config, QuotaSettings.CLIENT_QUOTA_CALLBACK_CLASS));
        return adapters(named).quotas(named, config, clusterId);
    }

    /// Creates the plug-in of a listener's `ssl.engine.factory.class`, which must be set.
    @Override
    public PluggedEngines tlsEngines(BrokerConfig config, TlsSettings settings) {
        var named =
                new PluginClass(
                        SslSettings.SSL_ENGINE_FACTORY_CLASS.name(),
                        String.valueOf(
                                config.getForListener(
                                        settings.listener(),
                                        SslSettings.SSL_ENGINE_FACTORY_CLASS)));
        return adapters(named).tlsEngines(config, settings);
    }

    /// Registers the classes of `security.providers` in this JVM.
    @Override
    public void addSecurityProviders(BrokerConfig config) {
        Setting<@Nullable String> setting = SecuritySettings.SECURITY_PROVIDERS;
        List<PluginClass> named = PluginClass.ofList(setting.name(), config.get(setting));
        if (!named.isEmpty()) {
            adapters(named.getFirst()).addSecurityProviders(named, config);
        }
    }

    /// Exposes the node's metrics to the plug-ins of `metric.reporters` and
    /// `kafka.metrics.reporters`, including those added dynamically later, and to agents.
    public void report(ReportedNode node, BrokerConfig config) {
        synchronized (this) {
            reported = node;
        }
        List<PluginClass> readers = metricReaders(config);
        if (!readers.isEmpty()) {
            reporters(readers.getFirst(), node).start(config);
        }
    }

    /// Returns the plug-ins and agents that read the node's metrics.
    private static List<PluginClass> metricReaders(BrokerConfig config) {
        List<PluginClass> readers = new ArrayList<>(PluginClass.reporters(config));
        readers.addAll(PluginClass.all(MetricSettings.KAFKA_METRICS_REPORTERS, config));
        if (PluginLoader.hasAgentsForKafka()) {
            readers.add(new PluginClass("KAFKA_OPTS", "-javaagent"));
        }
        return readers;
    }

    private synchronized PluggedReporters reporters(PluginClass first, ReportedNode node) {
        PluggedReporters known = reporters;
        if (known == null) {
            known = adapters(first).reporters(node);
            reporters = known;
        }
        return known;
    }

    /// Returns the plug-ins of `metric.reporters` that receive client metrics, or null if there are
    /// none.
    public @Nullable PluggedReceivers metricsReceivers() {
        PluggedReporters known = reporters;
        return known == null ? null : known.receivers();
    }

    /// Creates a plug-in of `config.providers`. The caller closes it.
    public ValueSource valueSource(
            String setting, String className, Map<String, String> parameters) {
        var named = new PluginClass(setting, className);
        return adapters(named).valueSource(named, parameters);
    }

    /// Checks that the reporters named in a proposed config update can be loaded.
    ///
    /// @throws dev.odradek.broker.config.setting.InvalidSettingException if one cannot be loaded
    public void check(BrokerConfig wanted) {
        PluginClass.reporters(wanted).forEach(named -> adapters(named).checkReporter(named));
    }

    /// Passes a dynamic config update to the reconfigurable plug-ins.
    public void settings(BrokerConfig changed) {
        Adapters loaded;
        ReportedNode node;
        synchronized (this) {
            loaded = adapters;
            node = reported;
        }
        if (loaded != null) {
            loaded.settings(changed);
        }
        List<PluginClass> readers = metricReaders(changed);
        if (node != null && !readers.isEmpty()) {
            var _ = reporters(readers.getFirst(), node);
        }
        PluggedReporters known = reporters;
        if (known != null) {
            known.settings(changed);
        }
    }

    private synchronized Adapters adapters(PluginClass first) {
        if (adapters == null) {
            adapters = loader().adapters(first);
        }
        return adapters;
    }

    private synchronized PluginLoader loader() {
        if (loader == null) {
            loader = PluginLoader.ofThisProcess();
        }
        return loader;
    }

    @Override
    public synchronized void close() {
        if (adapters != null) {
            adapters.close();
        }
    }
}
