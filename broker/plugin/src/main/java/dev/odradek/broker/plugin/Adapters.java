package dev.odradek.broker.plugin;

import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.file.ValueSource;
import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.dispatch.PrincipalBuilder;
import dev.odradek.broker.security.acl.PluggedAuthorizer;
import dev.odradek.broker.security.quota.PluggedQuotas;
import dev.odradek.broker.security.sasl.PluggedSasl;
import dev.odradek.broker.security.tls.PluggedEngines;
import dev.odradek.broker.security.tls.TlsSettings;
import dev.odradek.controller.spi.ConfigPolicy;
import dev.odradek.controller.spi.TopicPolicy;
import dev.odradek.groups.assignor.Assignor;
import java.util.List;
import java.util.Map;

/// Makes users' classes into parts of a node. The only implementation is linked with Kafka's
/// interfaces; this one is public since another class loader has that.
public interface Adapters extends AutoCloseable {
    /// @param settings of the properties file, which the class is told
    TopicPolicy topicPolicy(PluginClass named, Map<String, String> settings);

    /// @param settings as for [#topicPolicy]
    ConfigPolicy configPolicy(PluginClass named, Map<String, String> settings);

    /// @param role of the node for which it decides
    PluggedAuthorizer authorizer(PluginClass named, BrokerConfig config, ListenerRole role);

    /// An object for one listener.
    PrincipalBuilder principalBuilder(PluginClass named, BrokerConfig config, String listener);

    PluggedSasl sasl(BrokerConfig config);

    PluggedQuotas quotas(PluginClass named, BrokerConfig config, String clusterId);

    PluggedEngines tlsEngines(BrokerConfig config, TlsSettings settings);

    /// One of `group.consumer.assignors`.
    Assignor assignor(PluginClass named, Map<String, String> settings);

    /// Reporters that are not started yet.
    PluggedReporters reporters(ReportedNode node);

    /// Looks whether the class of a reporter can be loaded.
    ///
    /// @throws dev.odradek.broker.config.setting.InvalidSettingException when it cannot, or is none
    void checkReporter(PluginClass named);

    /// Registers those of `security.providers` in this JVM, first ones first.
    void addSecurityProviders(List<PluginClass> named, BrokerConfig config);

    /// @param parameters what the class is told
    ValueSource valueSource(PluginClass named, Map<String, String> parameters);

    /// Tells the classes that can be reconfigured what was changed at run time, reporters apart.
    void settings(BrokerConfig changed);

    /// Closes what it made, value sources apart.
    @Override
    void close();
}
