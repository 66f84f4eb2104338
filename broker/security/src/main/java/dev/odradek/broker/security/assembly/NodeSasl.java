package dev.odradek.broker.security.assembly;

import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.Listener;
import dev.odradek.broker.config.ListenerPlan;
import dev.odradek.broker.config.NodeEnvironment;
import dev.odradek.broker.dispatch.Authenticator;
import dev.odradek.broker.peer.PeerAuthenticator;
import dev.odradek.broker.security.sasl.Sasl;
import dev.odradek.metadata.ClusterImage;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The SASL authenticators of a node's listeners, and its credentials for other nodes. If no
/// listener uses SASL, everything is empty and no SASL class is loaded.
///
/// @param clients the authenticator factories, by listener name
/// @param brokerLogin authenticates this node to brokers; null if SASL is not used for them
/// @param controllerLogin authenticates this node to controllers; null if SASL is not used for them
/// @param sasl closed when the node shuts down
public record NodeSasl(
        Map<String, Authenticator.Factory> clients,
        @Nullable PeerAuthenticator brokerLogin,
        @Nullable PeerAuthenticator controllerLogin,
        @Nullable Sasl sasl)
        implements AutoCloseable {

    /// Sets up SASL for the listeners and the outgoing connections that use it.
    ///
    /// @param image supplies the current metadata image; not called before the first connection is
    ///   accepted
    /// @param principals builds the principals of authenticated clients
    /// @throws dev.odradek.broker.config.setting.InvalidSettingException if SASL is not configured
    ///   correctly
    static NodeSasl of(
            BrokerConfig config,
            NodeEnvironment environment,
            SecurityPlugins plugins,
            String clusterId,
            Supplier<ClusterImage> image,
            NodePrincipals principals) {
        ListenerPlan plan = config.listeners();
        String toControllers = plan.controllerNames().getFirst();
        String toBrokers = plan.interBroker();
        boolean usesSaslToBrokers = config.isBroker() && plan.protocol(toBrokers).isSasl();
        boolean usesSaslToControllers = plan.protocol(toControllers).isSasl();
        var bound =
                config.servedListeners().stream()
                        .map(Listener::name)
                        .filter(name -> plan.protocol(name).isSasl())
                        .toList();
        if (bound.isEmpty() && !usesSaslToBrokers && !usesSaslToControllers) {
            return new NodeSasl(Map.of(), null, null, null);
        }
        var sasl =
                new Sasl(
                        config,
                        environment.disk(),
                        environment.clock(),
                        environment.tasks(),
                        environment.random(),
                        clusterId,
                        image,
                        plugins.sasl(config),
                        principals::builder);
        Map<String, Authenticator.Factory> clients = new HashMap<>();
        bound.forEach(name -> clients.put(name, sasl.listener(name)));
        return new NodeSasl(
                clients,
                usesSaslToBrokers ? sasl.brokerLogin(toBrokers) : null,
                usesSaslToControllers ? sasl.controllerLogin(toControllers) : null,
                sasl);
    }

    @Override
    public void close() {
        if (sasl != null) {
            sasl.close();
        }
    }
}
