package dev.odradek.broker.plugin;

import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.file.ValueSource;
import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.dispatch.PrincipalBuilder;
import dev.odradek.broker.dispatch.ReplicaSelectorPlugin;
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
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/// Adapts plug-ins to the node's interfaces. The only implementation links against Kafka's
/// interfaces, so it is loaded by [PluginLoader]. This interface is public so that a class from
/// that loader can implement it.
public interface Adapters extends AutoCloseable {
    /// @param settings the properties file's settings, which are passed to the plug-in
    TopicPolicy topicPolicy(PluginClass pluginClass, Map<String, String> settings);

    /// @param settings as for [#topicPolicy]
    ConfigPolicy configPolicy(PluginClass pluginClass, Map<String, String> settings);

    /// @param role the role of the node that the authorizer serves
    AuthorizerPlugin authorizer(PluginClass pluginClass, BrokerConfig config, ListenerRole role);

    /// Creates a principal builder instance for one listener.
    PrincipalBuilder principalBuilder(
            PluginClass pluginClass, BrokerConfig config, String listener);

    CustomSasl sasl(BrokerConfig config);

    QuotaCallbackPlugin quotas(PluginClass pluginClass, BrokerConfig config, String clusterId);

    TlsEnginePlugin tlsEngines(BrokerConfig config, TlsSettings settings);

    /// @param settings as for [#topicPolicy]
    ReplicaSelectorPlugin replicaSelector(PluginClass pluginClass, Map<String, String> settings);

    /// Creates an assignor listed in `group.consumer.assignors`.
    Assignor assignor(PluginClass pluginClass, Map<String, String> settings);

    /// Creates the assignor of `group.share.assignors`.
    ShareAssignor shareAssignor(PluginClass pluginClass, Map<String, String> settings);

    /// Creates an assignor listed in `group.streams.assignors`.
    TaskAssignor taskAssignor(PluginClass pluginClass, Map<String, String> settings);

    /// Creates a topology description plug-in. Its calls run on the caller's thread, and may block
    /// or never report an outcome.
    TopologyDescriptionStore topologyDescriptions(
            PluginClass pluginClass, Map<String, String> settings);

    /// Creates a `RemoteStorageManager`. The caller closes it.
    ///
    /// @param alignmentBytes see [SegmentStore#alignmentBytes]
    SegmentStore segmentStore(
            ManagerClass manager,
            ManagerContext context,
            int alignmentBytes,
            boolean verifiesUploads);

    /// Creates a `RemoteLogMetadataManager`. The caller closes it.
    ///
    /// @param config supplies the current configuration of the broker
    SegmentCatalog segmentCatalog(
            ManagerClass manager, ManagerContext context, Supplier<BrokerConfig> config);

    /// Returns the metrics reporters, which are not started yet.
    ReporterPlugins reporters(ReportedNode node);

    /// Checks that a reporter class can be loaded.
    ///
    /// @throws dev.odradek.broker.config.setting.InvalidSettingException if it cannot be loaded or
    ///   is not a reporter
    void checkReporter(PluginClass pluginClass);

    /// Registers the providers of `security.providers` in this JVM, in order of preference.
    void addSecurityProviders(List<PluginClass> pluginClass, BrokerConfig config);

    /// @param parameters passed to the config provider
    ValueSource valueSource(PluginClass pluginClass, Map<String, String> parameters);

    /// @param settings those of an admin client
    ClusterClient clusterClient(Map<String, String> settings);

    /// @param settings those of Kafka's clients
    RestoreClient restoreClient(Map<String, String> settings);

    /// Passes a dynamic config update to the reconfigurable plug-ins, except reporters.
    void settings(BrokerConfig changed);

    /// Closes all created plug-ins, except those that their callers close.
    @Override
    void close();
}
