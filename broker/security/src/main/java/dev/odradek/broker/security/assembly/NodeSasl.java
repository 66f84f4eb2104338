package dev.odradek.broker.security.assembly;

import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.ClientSecurity;
import dev.odradek.broker.config.Listener;
import dev.odradek.broker.config.ListenerPlan;
import dev.odradek.broker.config.NodeEnvironment;
import dev.odradek.broker.config.ThreadCounts;
import dev.odradek.broker.dispatch.Authenticator;
import dev.odradek.broker.dispatch.PrincipalBuilder;
import dev.odradek.broker.peer.PeerAuthenticator;
import dev.odradek.broker.security.sasl.Sasl;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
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
    /// @param principals builds the principals of authenticated clients
    /// @throws dev.odradek.broker.config.setting.InvalidSettingException if SASL is not configured
    ///   correctly
    static NodeSasl ofNode(
            AuthenticationSetup setup, BrokerConfig config, NodePrincipals principals) {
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
        Sasl sasl = open(setup, config, principals::builder);
        Map<String, Authenticator.Factory> clients = new HashMap<>();
        bound.forEach(name -> clients.put(name, sasl.listener(name)));
        return new NodeSasl(
                clients,
                usesSaslToBrokers ? sasl.brokerLogin(toBrokers) : null,
                usesSaslToControllers ? sasl.controllerLogin(toControllers) : null,
                sasl);
    }

    /// Like [#ofNode], for the clients of one listener.
    static NodeSasl ofListener(
            AuthenticationSetup setup,
            BrokerConfig config,
            Listener listener,
            NodePrincipals principals) {
        if (!listener.protocol().isSasl()) {
            return new NodeSasl(Map.of(), null, null, null);
        }
        Sasl sasl = open(setup, config, principals::builder);
        try {
            return new NodeSasl(
                    Map.of(listener.name(), sasl.listener(listener.name())), null, null, sasl);
        } catch (RuntimeException e) {
            // An earlier mechanism may have started to renew its keys or tickets.
            sasl.close();
            throw e;
        }
    }

    /// Like [#ofNode], for connections that this node opens as a client. Only [#brokerLogin] is
    /// set.
    public static NodeSasl ofClient(AuthenticationSetup setup, ClientSecurity client) {
        if (!client.protocol().isSasl()) {
            return new NodeSasl(Map.of(), null, null, null);
        }
        Sasl sasl = open(setup, client.config(), _ -> null);
        return new NodeSasl(
                Map.of(), sasl.login(ClientSecurity.LISTENER, client.mechanism()), null, sasl);
    }

    private static Sasl open(
            AuthenticationSetup setup,
            BrokerConfig config,
            Function<String, @Nullable PrincipalBuilder> builders) {
        NodeEnvironment environment = setup.environment();
        return new Sasl(
                config,
                environment.disk(),
                environment.clock(),
                environment.tasks(),
                setup.threads().limit(ThreadCounts::networkWork),
                environment.random(),
                setup.clusterId(),
                setup.image(),
                setup.plugins().sasl(config),
                builders,
                setup.onRepeatedNonce());
    }

    @Override
    public void close() {
        if (sasl != null) {
            sasl.close();
        }
    }
}
