package dev.odradek.broker.security.assembly;

import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.Listener;
import dev.odradek.broker.config.ListenerPlan;
import dev.odradek.broker.config.NodeEnvironment;
import dev.odradek.broker.dispatch.Authenticator;
import dev.odradek.broker.peer.PeerLogin;
import dev.odradek.broker.security.sasl.Sasl;
import dev.odradek.metadata.ClusterImage;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Who logs in where, by the listeners that speak SASL; on other nodes nobody does, and nothing of
/// SASL is loaded.
///
/// @param clients how clients log in, by the name of the listener
/// @param atBrokers how this node logs in at brokers; null where it need not
/// @param atControllers the same at controllers
/// @param sasl closed with the node
public record NodeLogins(
        Map<String, Authenticator.Factory> clients,
        @Nullable PeerLogin atBrokers,
        @Nullable PeerLogin atControllers,
        @Nullable Sasl sasl)
        implements AutoCloseable {

    /// @param image asked from the first connection on
    /// @param principals name those who have logged in
    /// @throws dev.odradek.broker.config.setting.InvalidSettingException when a login is not set up
    static NodeLogins of(
            BrokerConfig config,
            NodeEnvironment environment,
            SecurityPlugins plugins,
            String clusterId,
            Supplier<ClusterImage> image,
            NodePrincipals principals) {
        ListenerPlan plan = config.listeners();
        String toControllers = plan.controllerNames().getFirst();
        String toBrokers = plan.interBroker();
        boolean asksBrokers = config.isBroker() && plan.protocol(toBrokers).isSasl();
        boolean asksControllers = plan.protocol(toControllers).isSasl();
        var bound =
                config.servedListeners().stream()
                        .map(Listener::name)
                        .filter(name -> plan.protocol(name).isSasl())
                        .toList();
        if (bound.isEmpty() && !asksBrokers && !asksControllers) {
            return new NodeLogins(Map.of(), null, null, null);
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
        return new NodeLogins(
                clients,
                asksBrokers ? sasl.atBrokers(toBrokers) : null,
                asksControllers ? sasl.atControllers(toControllers) : null,
                sasl);
    }

    @Override
    public void close() {
        if (sasl != null) {
            sasl.close();
        }
    }
}
