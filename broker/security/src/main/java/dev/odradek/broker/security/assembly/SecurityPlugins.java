package dev.odradek.broker.security.assembly;

import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.dispatch.PrincipalBuilder;
import dev.odradek.broker.security.acl.AuthorizerPlugin;
import dev.odradek.broker.security.quota.QuotaCallbackPlugin;
import dev.odradek.broker.security.sasl.CustomSasl;
import dev.odradek.broker.security.tls.TlsEnginePlugin;
import dev.odradek.broker.security.tls.TlsSettings;

/// Loads the custom classes that a node's security settings name. Each method throws an
/// [dev.odradek.broker.config.setting.InvalidSettingException] if its class cannot be used.
public interface SecurityPlugins {
    /// Registers the `security.providers` with the JVM.
    void addSecurityProviders(BrokerConfig config);

    PrincipalBuilder principalBuilder(BrokerConfig config, String listener);

    CustomSasl sasl(BrokerConfig config);

    TlsEnginePlugin tlsEngines(BrokerConfig config, TlsSettings settings);

    AuthorizerPlugin authorizer(BrokerConfig config, ListenerRole role);

    QuotaCallbackPlugin quotas(BrokerConfig config, String clusterId);
}
