package dev.odradek.broker.security.assembly;

import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.Listener;
import dev.odradek.broker.config.LiveThreadCounts;
import dev.odradek.broker.config.NodeEnvironment;
import dev.odradek.broker.dispatch.OldClient;
import dev.odradek.broker.dispatch.RequestDispatcher;
import dev.odradek.metadata.ClusterImage;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Creates the [Authentication] of a node, and that of each listener that is added at run time. The
/// methods throw an [dev.odradek.broker.config.setting.InvalidSettingException] if a mechanism or a
/// custom class cannot be used.
///
/// @param image supplies the current metadata image; not called before the first connection is
///   accepted
/// @param onRepeatedNonce receives each client that has authenticated with the SCRAM messages of an
///   old librdkafka; called on an event loop
public record AuthenticationSetup(
        NodeEnvironment environment,
        LiveThreadCounts threads,
        SecurityPlugins plugins,
        String clusterId,
        Supplier<ClusterImage> image,
        RequestDispatcher dispatcher,
        Consumer<OldClient> onRepeatedNonce) {
    /// Sets up the listeners of the properties file and the connections to other nodes, and
    /// installs an authenticator in the dispatcher for each listener that needs one.
    public Authentication openNode(BrokerConfig config) {
        plugins.addSecurityProviders(config);
        var principals = new NodePrincipals(this, config, config.servedListeners());
        var authentication =
                new Authentication(principals, NodeSasl.ofNode(this, config, principals));
        dispatcher.installAuthenticators(authentication.authenticators());
        return authentication;
    }

    /// Sets up one listener, without installing its authenticator. May block, for example on a KDC.
    public Authentication openListener(BrokerConfig config, Listener listener) {
        var principals = new NodePrincipals(this, config, List.of(listener));
        return new Authentication(
                principals, NodeSasl.ofListener(this, config, listener, principals));
    }
}
