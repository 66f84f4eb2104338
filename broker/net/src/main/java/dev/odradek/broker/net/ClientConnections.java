package dev.odradek.broker.net;

import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.ClientSecurity;
import dev.odradek.broker.config.setting.InvalidSettingException;
import dev.odradek.broker.peer.PeerChannels;
import dev.odradek.broker.peer.PeerClients;
import dev.odradek.broker.security.assembly.AuthenticationSetup;
import dev.odradek.broker.security.assembly.NodeSasl;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Opens and closes the channels on which this node connects to brokers as a client.
///
/// Thread-safe.
public final class ClientConnections implements PeerClients, AutoCloseable {
    private record Key(String listener, Map<String, String> overrides) {}

    private final BrokerConfig config;
    private final AuthenticationSetup setup;
    private final NodeNetwork network;
    private final PeerChannels interBroker;

    // Guarded by this.
    private final Map<Key, PeerChannels> opened = new LinkedHashMap<>();
    private final List<Runnable> closeActions = new ArrayList<>();

    ClientConnections(
            BrokerConfig config,
            AuthenticationSetup setup,
            NodeNetwork network,
            PeerChannels interBroker) {
        this.config = config;
        this.setup = setup;
        this.network = network;
        this.interBroker = interBroker;
    }

    @Override
    public synchronized PeerChannels channels(String listener, Map<String, String> settings) {
        try {
            Map<String, String> overrides = ClientSecurity.overrides(config, listener, settings);
            if (overrides.isEmpty() && listener.equals(config.listeners().interBroker())) {
                return interBroker;
            }
            return opened.computeIfAbsent(
                    new Key(listener, overrides),
                    _ -> open(ClientSecurity.of(config, listener, overrides)));
        } catch (InvalidSettingException e) {
            throw InvalidSettingException.external(
                    "The client settings for listener "
                            + listener
                            + " cannot be used: "
                            + e.line());
        }
    }

    synchronized PeerChannels open(ClientSecurity security) {
        NodeTls tls = NodeTls.ofClient(security, setup);
        closeActions.add(tls::close);
        NodeSasl sasl = NodeSasl.ofClient(setup, security);
        closeActions.add(sasl::close);
        return new PeerChannels(
                tls.peers(network, ClientSecurity.LISTENER),
                setup.environment().clock(),
                config.nodeId(),
                sasl.brokerLogin());
    }

    /// Fails the requests that are in flight, and all later ones.
    synchronized void closeChannels() {
        opened.values().forEach(PeerChannels::close);
    }

    /// May block while an authentication waits for a KDC that does not respond.
    @Override
    public synchronized void close() {
        closeActions.forEach(Runnable::run);
    }
}
