package dev.odradek.broker.plugin.kafka;

import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.file.ValueSource;
import dev.odradek.broker.config.setting.InvalidSettingException;
import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.dispatch.PrincipalBuilder;
import dev.odradek.broker.dispatch.ReplicaSelectorPlugin;
import dev.odradek.broker.plugin.Adapters;
import dev.odradek.broker.plugin.ClusterClient;
import dev.odradek.broker.plugin.ManagerClass;
import dev.odradek.broker.plugin.ManagerContext;
import dev.odradek.broker.plugin.PluginClass;
import dev.odradek.broker.plugin.ReportedNode;
import dev.odradek.broker.plugin.ReporterPlugins;
import dev.odradek.broker.plugin.RestoreClient;
import dev.odradek.broker.security.acl.AuthorizerPlugin;
import dev.odradek.broker.security.quota.QuotaCallbackPlugin;
import dev.odradek.broker.security.sasl.CustomSasl;
import dev.odradek.broker.security.tls.TlsEnginePlugin;
import dev.odradek.broker.security.tls.TlsSettings;
import dev.odradek.broker.tier.store.SegmentCatalog;
import dev.odradek.broker.tier.store.SegmentStore;
import dev.odradek.controller.spi.ConfigPolicy;
import dev.odradek.controller.spi.TopicPolicy;
import dev.odradek.groups.assignor.Assignor;
import dev.odradek.groups.assignor.ShareAssignor;
import dev.odradek.groups.streams.TaskAssignor;
import dev.odradek.groups.streams.TopologyDescriptionStore;
import java.security.Provider;
import java.security.Security;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.apache.kafka.common.config.provider.ConfigProvider;
import org.apache.kafka.common.metrics.MetricsReporter;
import org.apache.kafka.common.metrics.Monitorable;
import org.apache.kafka.common.replica.ReplicaSelector;
import org.apache.kafka.common.security.auth.KafkaPrincipalBuilder;
import org.apache.kafka.common.security.auth.SecurityProviderCreator;
import org.apache.kafka.coordinator.group.api.assignor.ConsumerGroupPartitionAssignor;
import org.apache.kafka.coordinator.group.api.assignor.ShareGroupPartitionAssignor;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescriptionPlugin;
import org.apache.kafka.server.authorizer.Authorizer;
import org.apache.kafka.server.log.remote.storage.RemoteLogMetadataManager;
import org.apache.kafka.server.log.remote.storage.RemoteStorageManager;
import org.apache.kafka.server.policy.AlterConfigPolicy;
import org.apache.kafka.server.policy.CreateTopicPolicy;
import org.apache.kafka.server.quota.ClientQuotaCallback;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Adapts plug-ins that implement Kafka's interfaces to the node's interfaces.
public final class KafkaAdapters implements Adapters {
    private static final Logger log = LoggerFactory.getLogger(KafkaAdapters.class);

    private final List<Plugin<?>> open = new CopyOnWriteArrayList<>();
    private final List<Runnable> closeActions = new CopyOnWriteArrayList<>();
    private @Nullable PluginMetricsRegistry metering;

    @Override
    public TopicPolicy topicPolicy(PluginClass pluginClass, Map<String, String> settings) {
        return Policies.forTopics(open(pluginClass, CreateTopicPolicy.class, settings));
    }

    @Override
    public ConfigPolicy configPolicy(PluginClass pluginClass, Map<String, String> settings) {
        return Policies.forConfigs(open(pluginClass, AlterConfigPolicy.class, settings));
    }

    @Override
    public AuthorizerPlugin authorizer(
            PluginClass pluginClass, BrokerConfig config, ListenerRole role) {
        Plugin<Authorizer> plugin = open(pluginClass, Authorizer.class, config.fileValues());
        meter(plugin, role);
        return new KafkaAuthorizer(plugin, config);
    }

    @Override
    public PrincipalBuilder principalBuilder(
            PluginClass pluginClass, BrokerConfig config, String listener) {
        Map<String, Object> configs =
                Plugin.withPluginClassLoader(() -> ListenerConfigs.of(config, listener));
        Plugin<KafkaPrincipalBuilder> plugin =
                open(pluginClass, KafkaPrincipalBuilder.class, configs);
        KafkaPrincipals.check(pluginClass, plugin.type());
        return new KafkaPrincipals(plugin, KafkaPrincipals.protocol(config, listener));
    }

    @Override
    public CustomSasl sasl(BrokerConfig config) {
        var sasl = new KafkaSasl(config);
        closeActions.add(sasl::close);
        return sasl;
    }

    @Override
    public QuotaCallbackPlugin quotas(
            PluginClass pluginClass, BrokerConfig config, String clusterId) {
        Plugin<ClientQuotaCallback> plugin =
                open(pluginClass, ClientQuotaCallback.class, config.fileValues());
        meter(plugin, config.isBroker() ? ListenerRole.BROKER : ListenerRole.CONTROLLER);
        closeActions.add(() -> {
            var _ =
                    plugin.call(callback -> {
                        callback.close();
                        return true;
                    });
        });
        return new KafkaQuotas(plugin, config, clusterId);
    }

    @Override
    public TlsEnginePlugin tlsEngines(BrokerConfig config, TlsSettings settings) {
        var engines = new KafkaEngines(config, settings);
        closeActions.add(engines::close);
        return engines;
    }

    @Override
    public ReplicaSelectorPlugin replicaSelector(
            PluginClass pluginClass, Map<String, String> settings) {
        Plugin<ReplicaSelector> plugin = open(pluginClass, ReplicaSelector.class, settings);
        meter(plugin, ListenerRole.BROKER);
        return new KafkaReplicaSelector(plugin);
    }

    @Override
    public Assignor assignor(PluginClass pluginClass, Map<String, String> settings) {
        return new KafkaAssignor(open(pluginClass, ConsumerGroupPartitionAssignor.class, settings));
    }

    @Override
    public ShareAssignor shareAssignor(PluginClass pluginClass, Map<String, String> settings) {
        return new KafkaAssignor(open(pluginClass, ShareGroupPartitionAssignor.class, settings));
    }

    @Override
    public TaskAssignor taskAssignor(PluginClass pluginClass, Map<String, String> settings) {
        return new KafkaTaskAssignor(
                open(
                        pluginClass,
                        org.apache.kafka.coordinator.group.api.streams.assignor.TaskAssignor.class,
                        settings));
    }

    @Override
    public TopologyDescriptionStore topologyDescriptions(
            PluginClass pluginClass, Map<String, String> settings) {
        return new KafkaTopologyDescriptions(
                open(pluginClass, StreamsGroupTopologyDescriptionPlugin.class, settings));
    }

    @Override
    public SegmentStore segmentStore(
            ManagerClass manager,
            ManagerContext context,
            int alignmentBytes,
            boolean verifiesUploads) {
        return new KafkaSegmentStore(
                ManagerPlugin.open(manager, RemoteStorageManager.class, context, this::meter),
                alignmentBytes,
                verifiesUploads);
    }

    @Override
    public SegmentCatalog segmentCatalog(
            ManagerClass manager, ManagerContext context, Supplier<BrokerConfig> config) {
        ManagerPlugin<RemoteLogMetadataManager> plugin =
                ManagerPlugin.open(manager, RemoteLogMetadataManager.class, context, this::meter);
        return new KafkaSegmentCatalog(new MetadataManagerCalls(plugin), context.tasks(), config);
    }

    @Override
    public ReporterPlugins reporters(ReportedNode node) {
        var reporters = new KafkaReporters(node, metering().metrics());
        closeActions.add(reporters::close);
        return reporters;
    }

    @Override
    public void checkReporter(PluginClass pluginClass) {
        var _ = Plugin.find(pluginClass, MetricsReporter.class);
    }

    /// Source: Kafka 4.3.1 SecurityUtils.
    @Override
    public void addSecurityProviders(List<PluginClass> pluginClass, BrokerConfig config) {
        for (int i = 0; i < pluginClass.size(); i++) {
            PluginClass each = pluginClass.get(i);
            Plugin<SecurityProviderCreator> creator =
                    Plugin.create(each, SecurityProviderCreator.class, config.fileValues());
            try {
                Provider provider = creator.call(SecurityProviderCreator::getProvider);
                var _ = Security.insertProviderAt(provider, i + 1);
            } catch (RuntimeException | LinkageError e) {
                throw each.invalid("its getProvider() failed: " + Plugin.describe(e));
            }
        }
    }

    /// As in Kafka, only authorizers and quota callbacks are reconfigured here.
    @Override
    public void settings(BrokerConfig changed) {
        open.stream()
                .filter(each -> each.is(Authorizer.class) || each.is(ClientQuotaCallback.class))
                .forEach(each -> each.reconfigure(changed.effective()));
    }

    private void meter(Plugin<?> plugin, ListenerRole role) {
        if (plugin.is(Monitorable.class)) {
            plugin.registerMetrics(metering(), role.name().toLowerCase(Locale.ROOT));
        }
    }

    private void meter(Plugin<?> plugin) {
        if (plugin.is(Monitorable.class)) {
            plugin.registerMetrics(metering(), null);
        }
    }

    private synchronized PluginMetricsRegistry metering() {
        if (metering == null) {
            metering = new PluginMetricsRegistry();
        }
        return metering;
    }

    @Override
    public ValueSource valueSource(PluginClass pluginClass, Map<String, String> parameters) {
        Plugin<ConfigProvider> provider =
                Plugin.create(pluginClass, ConfigProvider.class, parameters);
        return new ValueSource() {
            @Override
            public Map<String, String> get(String path, Set<String> keys) {
                try {
                    return provider.call(
                            instance -> new HashMap<>(instance.get(path, keys).data()));
                } catch (RuntimeException | LinkageError e) {
                    throw InvalidSettingException.external(
                            provider
                                    + " failed to resolve "
                                    + String.join(", ", keys)
                                    + (path.isEmpty() ? "" : " from " + path)
                                    + ": "
                                    + Plugin.describe(e));
                }
            }

            @Override
            public void close() {
                provider.close();
            }
        };
    }

    @Override
    public ClusterClient clusterClient(Map<String, String> settings) {
        return new KafkaClusterClient(settings);
    }

    @Override
    public RestoreClient restoreClient(Map<String, String> settings) {
        return new KafkaRestoreClient(settings);
    }

    private <T> Plugin<T> open(PluginClass pluginClass, Class<T> type, Map<String, ?> settings) {
        Plugin<T> plugin = Plugin.create(pluginClass, type, settings);
        open.add(plugin);
        return plugin;
    }

    private static void closeQuietly(Runnable close) {
        try {
            close.run();
        } catch (RuntimeException | LinkageError e) {
            log.warn("Failed to close a plug-in: {}", Plugin.describe(e));
        }
    }

    @Override
    public synchronized void close() {
        closeActions.forEach(KafkaAdapters::closeQuietly);
        closeActions.clear();
        open.forEach(Plugin::close);
        open.clear();
        if (metering != null) {
            metering.close();
        }
    }
}
