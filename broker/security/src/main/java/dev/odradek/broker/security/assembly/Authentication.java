package dev.odradek.broker.security.assembly;

import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.NodeEnvironment;
import dev.odradek.broker.dispatch.RequestDispatcher;
import dev.odradek.metadata.ClusterImage;
import java.util.function.Supplier;

/// The authentication components of a node: the principal builders and SASL mechanisms of its
/// listeners, and the credentials with which it authenticates to other nodes.
public record Authentication(NodePrincipals principals, NodeSasl logins) implements AutoCloseable {

    /// Installs an authenticator in `dispatcher` for each listener that needs one.
    ///
    /// @param image supplies the current metadata image; not called before the first connection is
    ///   accepted
    /// @throws dev.odradek.broker.config.setting.InvalidSettingException if a mechanism or a custom
    ///   class cannot be used
    public static Authentication open(
            BrokerConfig config,
            NodeEnvironment environment,
            SecurityPlugins plugins,
            String clusterId,
            Supplier<ClusterImage> image,
            RequestDispatcher dispatcher) {
        plugins.addSecurityProviders(config);
        var principals = new NodePrincipals(config, environment, plugins, dispatcher);
        var logins = NodeSasl.of(config, environment, plugins, clusterId, image, principals);
        dispatcher.installAuthenticators(principals.authenticators(logins.clients()));
        return new Authentication(principals, logins);
    }

    /// May block while an authentication waits for a KDC that does not respond.
    @Override
    public void close() {
        logins.close();
        principals.close();
    }
}
