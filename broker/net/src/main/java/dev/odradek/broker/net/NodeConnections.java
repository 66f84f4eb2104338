package dev.odradek.broker.net;

import dev.odradek.base.disk.ColdReads;
import dev.odradek.base.measure.Metrics;
import dev.odradek.base.net.Peers;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.NodeEnvironment;
import dev.odradek.broker.config.table.OwnSettings;
import dev.odradek.broker.net.listener.BindFailedException;
import dev.odradek.broker.net.listener.ConnectionLimits;
import dev.odradek.broker.peer.PeerChannels;
import dev.odradek.broker.security.assembly.AuthenticationSetup;
import dev.odradek.broker.security.assembly.NodeSasl;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ImageDelta;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;

/// Assembles the network of a node from its settings: TLS, the listeners with their limits, and the
/// channels to brokers and controllers.
public final class NodeConnections {
    private static final long GRACE_MS = 2_000;

    private final BrokerConfig config;
    private final NodeEnvironment environment;
    private final NodeTls tls;
    private final NodeNetwork network;
    private final DynamicListeners listeners;
    private final ConnectionQuotas quotas;
    private final PeerChannels brokers;
    private final PeerChannels controllers;
    private final ClientConnections clients;

    /// Binds the listeners. Clients wait in the backlog until
    /// [dev.odradek.broker.dispatch.ListenerControl#serve] is called.
    public NodeConnections(
            BrokerConfig config,
            NodeNetwork.Opener opener,
            AuthenticationSetup setup,
            NodeSasl logins,
            ColdReads coldReads)
            throws BindFailedException {
        this.environment = setup.environment();
        Clock clock = environment.clock();
        this.config = config;
        this.tls = NodeTls.ofNode(config, setup);
        ConnectionLimits limits = NodeListeners.limits(config);
        this.network =
                opener.open(
                        NodeListeners.network(config, environment.threads(config)),
                        limits,
                        NodeListeners.bindings(config).stream().map(tls::withEngines).toList(),
                        setup.dispatcher(),
                        coldReads,
                        clock);
        this.listeners = new DynamicListeners(config, network, tls, setup);
        this.quotas = new ConnectionQuotas(network::limits, limits);
        limitSlowRequests(config);

        Peers toBrokers = tls.peers(network, config.listeners().interBroker());
        Peers toControllers = tls.peers(network, config.listeners().controllerNames().getFirst());
        this.brokers = new PeerChannels(toBrokers, clock, config.nodeId(), logins.brokerLogin());
        this.clients = new ClientConnections(config, setup, network, brokers);
        this.controllers =
                toControllers.equals(toBrokers)
                                && Objects.equals(logins.brokerLogin(), logins.controllerLogin())
                        ? brokers
                        : new PeerChannels(
                                toControllers, clock, config.nodeId(), logins.controllerLogin());
    }

    public NodeNetwork network() {
        return network;
    }

    public NodeTls tls() {
        return tls;
    }

    public DynamicListeners listeners() {
        return listeners;
    }

    /// Validates a dynamic config update. May block.
    ///
    /// @throws dev.odradek.broker.config.setting.InvalidSettingException if it could not be applied
    public void check(BrokerConfig proposed) {
        tls.check(proposed);
        listeners.check(proposed);
    }

    /// Channels to other brokers.
    public PeerChannels brokers() {
        return brokers;
    }

    public ClientConnections clients() {
        return clients;
    }

    /// Channels to the controllers; the same as [#brokers] if both use the same security settings.
    public PeerChannels controllers() {
        return controllers;
    }

    /// Returns the callbacks that apply dynamic config updates. They are called on the metadata
    /// queue.
    public List<Consumer<BrokerConfig>> settingListeners() {
        return List.of(
                changed -> quotas.settings(NodeListeners.limits(changed)),
                this::limitSlowRequests,
                this::resizeLoops,
                tls::settings,
                listeners::settings);
    }

    private void resizeLoops(BrokerConfig current) {
        if (network instanceof NetworkServer server) {
            server.resizeLoops(
                    NodeListeners.loops(environment.threads(current), environment.threads(config)));
        }
    }

    private void limitSlowRequests(BrokerConfig current) {
        network.slowRequestThresholdMs(current.get(OwnSettings.SLOW_REQUEST_MS));
    }

    /// Applies the connection rate quotas of a metadata image. Called on the metadata queue.
    public void onImage(ImageDelta delta, ClusterImage image) {
        quotas.onImage(delta, image);
    }

    public void addMetrics(Metrics metrics) {
        NetworkGauges.add(metrics, network, config);
    }

    /// Fails the requests to other nodes that are in flight, and all later ones.
    public void closeChannels() {
        brokers.close();
        controllers.close();
        clients.closeChannels();
    }

    /// Waits up to [#GRACE_MS] for pending responses to be sent, then closes all connections.
    public void closeNetwork() {
        listeners.stop();
        network.close(GRACE_MS);
    }
}
