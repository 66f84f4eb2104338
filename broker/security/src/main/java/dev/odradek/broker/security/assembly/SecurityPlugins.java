package dev.odradek.broker.security.assembly;

import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.dispatch.PrincipalBuilder;
import dev.odradek.broker.security.acl.PluggedAuthorizer;
import dev.odradek.broker.security.quota.PluggedQuotas;
import dev.odradek.broker.security.sasl.PluggedSasl;
import dev.odradek.broker.security.tls.PluggedEngines;
import dev.odradek.broker.security.tls.TlsSettings;

/// Loads the custom classes that a node's security settings name. Each method throws an
/// [dev.odradek.broker.config.setting.InvalidSettingException] if its class cannot be used.
public interface SecurityPlugins {
    /// Registers the `security.providers` with the JVM.
    void addSecurityProviders(BrokerConfig config);

    PrincipalBuilder principalBuilder(BrokerConfig config, String listener);

    PluggedSasl sasl(BrokerConfig config);

    PluggedEngines tlsEngines(BrokerConfig config, TlsSettings settings);

    PluggedAuthorizer authorizer(BrokerConfig config, ListenerRole role);

    PluggedQuotas quotas(BrokerConfig config, String clusterId);
}
