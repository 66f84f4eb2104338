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

/// What the user's own classes do for a node. A class that cannot do what its setting says is an
/// [dev.odradek.broker.config.setting.InvalidSettingException], with one line.
public final class Plugins implements SecurityPlugins, AutoCloseable {
    private @Nullable PluginLoader loader;
    private @Nullable Adapters adapters;
    private @Nullable ReportedNode reported;
    private volatile @Nullable PluggedReporters reporters;

    /// Follows the logging configuration that the system properties name.
    ///
    /// @param changed called whenever the user has edited it
    public ConfiguredLog log(Runnable changed) throws UnusableConfigurationException {
        try {
            return loader().log(changed);
        } catch (InvalidSettingException e) {
            throw new UnusableConfigurationException(e.line());
        }
    }

    /// The class of `create.topic.policy.class.name`.
    public TopicPolicy topicPolicy(BrokerConfig config) {
        PluginClass named = PluginClass.of(config, NodeSettings.CREATE_TOPIC_POLICY_CLASS_NAME);
        return named == null
                ? TopicPolicy.NONE
                : adapters(named).topicPolicy(named, config.fileValues());
    }

    /// The class of `alter.config.policy.class.name`.
    public ConfigPolicy configPolicy(BrokerConfig config) {
        PluginClass named = PluginClass.of(config, NodeSettings.ALTER_CONFIG_POLICY_CLASS_NAME);
        return named == null
                ? ConfigPolicy.NONE
                : adapters(named).configPolicy(named, config.fileValues());
    }

    /// The class of `authorizer.class.name`, which must be set.
    ///
    /// @param role of the node for which it decides
    @Override
    public PluggedAuthorizer authorizer(BrokerConfig config, ListenerRole role) {
        var named =
                new PluginClass(
                        SecuritySettings.AUTHORIZER_CLASS_NAME.name(),
                        config.get(SecuritySettings.AUTHORIZER_CLASS_NAME));
        return adapters(named).authorizer(named, config, role);
    }

    /// The class of `principal.builder.class`, for one listener.
    @Override
    public PrincipalBuilder principalBuilder(BrokerConfig config, String listener) {
        var named =
                new PluginClass(
                        SecuritySettings.PRINCIPAL_BUILDER_CLASS.name(),
                        config.getForListener(listener, SecuritySettings.PRINCIPAL_BUILDER_CLASS));
        return adapters(named).principalBuilder(named, config, listener);
    }

    /// The classes of the users' own for SASL; none is loaded before it is asked for.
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

    /// A class of `group.consumer.assignors`.
    public Assignor assignor(BrokerConfig config, String className) {
        var named = new PluginClass(GroupSettings.GROUP_CONSUMER_ASSIGNORS.name(), className);
        return adapters(named).assignor(named, config.fileValues());
    }

    /// The class of `client.quota.callback.class`, which must be set.
    @Override
    public PluggedQuotas quotas(BrokerConfig config, String clusterId) {
        PluginClass named =
                requireNonNull(PluginClass.of(config, QuotaSettings.CLIENT_QUOTA_CALLBACK_CLASS));
        return adapters(named).quotas(named, config, clusterId);
    }

    /// The class of `ssl.engine.factory.class` of a listener, which must be set.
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

    /// Shows the node's metrics to the classes of `metric.reporters` and `kafka.metrics.reporters`,
    /// to those that will be named at run time, and to agents.
    public void report(ReportedNode node, BrokerConfig config) {
        synchronized (this) {
            reported = node;
        }
        List<PluginClass> readers = metricReaders(config);
        if (!readers.isEmpty()) {
            reporters(readers.getFirst(), node).start(config);
        }
    }

    /// Those that want to see the node's metrics.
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

    /// Those classes of `metric.reporters` that want what clients push; null while there is none.
    public @Nullable PluggedReceivers metricsReceivers() {
        PluggedReporters known = reporters;
        return known == null ? null : known.receivers();
    }

    /// A class of `config.providers`; closed by whoever asked for it.
    public ValueSource valueSource(
            String setting, String className, Map<String, String> parameters) {
        var named = new PluginClass(setting, className);
        return adapters(named).valueSource(named, parameters);
    }

    /// Whether the running node can have the reporters that changed settings name.
    ///
    /// @throws dev.odradek.broker.config.setting.InvalidSettingException when it cannot
    public void check(BrokerConfig wanted) {
        PluginClass.reporters(wanted).forEach(named -> adapters(named).checkReporter(named));
    }

    /// Tells the classes that can be reconfigured what was changed at run time.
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
