package dev.odradek.broker.check;

import dev.odradek.base.disk.ColdReads;
import dev.odradek.base.net.PeerAddress;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.LiveThreadCounts;
import dev.odradek.broker.config.NodeEnvironment;
import dev.odradek.broker.config.SecurityProtocol;
import dev.odradek.broker.dispatch.RequestDispatcher;
import dev.odradek.broker.net.NetworkServer;
import dev.odradek.broker.net.NodeConnections;
import dev.odradek.broker.net.NodeNetwork;
import dev.odradek.broker.net.listener.BindFailedException;
import dev.odradek.broker.peer.PeerChannels;
import dev.odradek.broker.peer.PeerOutcome;
import dev.odradek.broker.plugin.Plugins;
import dev.odradek.broker.security.assembly.Authentication;
import dev.odradek.broker.security.assembly.AuthenticationSetup;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.wire.Api;
import dev.odradek.wire.codec.Message;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Sends requests to other nodes over the node's own [NodeConnections], and so with its TLS and
/// SASL settings. It binds no listener.
final class PeerProbe implements AutoCloseable {
    private static final String PURPOSE = "odradek-check";
    private static final int CONNECT_TIMEOUT_MS = 3_000;

    /// Includes the time to connect and authenticate.
    private static final int REQUEST_TIMEOUT_MS = 10_000;

    private final ColdReads coldReads;
    private final Authentication authentication;
    private final NodeConnections connections;
    private final List<String> warnings;

    /// @param warnings a live view of the logged warnings, where channels report failed handshakes
    PeerProbe(
            BrokerConfig config,
            String clusterId,
            NodeEnvironment environment,
            Plugins plugins,
            List<String> warnings)
            throws BindFailedException {
        var threads = new LiveThreadCounts(() -> config, environment.tasks().processors());
        var setup =
                new AuthenticationSetup(
                        environment,
                        threads,
                        plugins,
                        clusterId,
                        () -> ClusterImage.EMPTY,
                        new RequestDispatcher(),
                        _ -> {});
        NodeNetwork.Opener withoutListeners =
                (network, limits, _, dispatcher, reads, clock) ->
                        NetworkServer.open(network, limits, List.of(), dispatcher, reads, clock);
        this.coldReads = ColdReads.open(environment.tasks(), 1, () -> 1, environment.clock());
        this.authentication = setup.openNode(config);
        this.connections =
                new NodeConnections(
                        config, withoutListeners, setup, authentication.logins(), coldReads);
        this.warnings = warnings;
    }

    <Q extends Message, R extends Message> CompletableFuture<PeerOutcome<R>> toController(
            PeerAddress address, Api<Q, R> api, Q request) {
        return send(connections.controllers(), address, api, request);
    }

    <Q extends Message, R extends Message> CompletableFuture<PeerOutcome<R>> toBroker(
            PeerAddress address, Api<Q, R> api, Q request) {
        return send(connections.brokers(), address, api, request);
    }

    private <Q extends Message, R extends Message> CompletableFuture<PeerOutcome<R>> send(
            PeerChannels channels, PeerAddress address, Api<Q, R> api, Q request) {
        var outcome = new CompletableFuture<PeerOutcome<R>>();
        channels.channel(PURPOSE, address)
                .send(api, _ -> request, REQUEST_TIMEOUT_MS, outcome::complete);
        return outcome;
    }

    /// Distinguishes a node that rejects this one from a node that is down.
    boolean acceptsConnections(PeerAddress address) {
        try (var socket = new Socket()) {
            socket.connect(
                    new InetSocketAddress(address.host(), address.port()), CONNECT_TIMEOUT_MS);
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    /// Explains a failed request to a node that [accepts connections][#acceptsConnections].
    String describeFailure(PeerAddress address, String listener, SecurityProtocol protocol) {
        String cause =
                warnings.stream()
                        .filter(warning -> warning.contains(" " + address + " "))
                        .findFirst()
                        .map(warning -> " (" + warning + ")")
                        .orElse("");
        return "%s accepts connections, but not this node's requests over %s%s; compare"
                        .formatted(address, protocol, cause)
                + " listener.security.protocol.map and the TLS and SASL settings of listener "
                + listener
                + " on both nodes";
    }

    @Override
    public void close() {
        connections.closeChannels();
        connections.closeNetwork();
        connections.tls().close();
        authentication.close();
        coldReads.close();
    }
}
