package dev.odradek.broker.net;

import dev.odradek.base.disk.ColdReads;
import dev.odradek.base.net.PeerAddress;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.ClientSecurity;
import dev.odradek.broker.config.ClientTerms;
import dev.odradek.broker.config.LiveThreadCounts;
import dev.odradek.broker.config.NodeEnvironment;
import dev.odradek.broker.config.setting.HostPort;
import dev.odradek.broker.config.setting.InvalidSettingException;
import dev.odradek.broker.dispatch.RequestDispatcher;
import dev.odradek.broker.net.listener.BindFailedException;
import dev.odradek.broker.net.loop.LoopCounts;
import dev.odradek.broker.peer.PeerChannels;
import dev.odradek.broker.security.assembly.AuthenticationSetup;
import dev.odradek.broker.security.assembly.SecurityPlugins;
import dev.odradek.metadata.ClusterImage;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// The network of a command that is a client of clusters. It has one event loop for requests, and
/// binds no listener.
public final class ClientNetwork implements AutoCloseable {
    private final ColdReads coldReads;
    private final NetworkServer network;
    private final ClientConnections connections;

    public ClientNetwork(NodeEnvironment environment, SecurityPlugins plugins)
            throws BindFailedException {
        BrokerConfig config = ClientSecurity.plaintextNode();
        Clock clock = environment.clock();
        var threads = new LiveThreadCounts(() -> config, 1);
        var setup =
                new AuthenticationSetup(
                        environment,
                        threads,
                        plugins,
                        "",
                        () -> ClusterImage.EMPTY,
                        new RequestDispatcher(),
                        _ -> {});
        this.coldReads = ColdReads.open(environment.tasks(), 1, () -> 1, clock);
        this.network =
                NetworkServer.open(
                        NodeListeners.network(config, new LoopCounts(1, 0)),
                        NodeListeners.limits(config),
                        List.of(),
                        setup.dispatcher(),
                        coldReads,
                        clock);
        this.connections =
                new ClientConnections(
                        config,
                        setup,
                        network,
                        new PeerChannels(network.peers(), clock, config.nodeId()));
    }

    /// Opens channels with the TLS and SASL settings among the properties of a Kafka client.
    ///
    /// @throws InvalidSettingException if they cannot be used
    public PeerChannels channels(Map<String, String> client) {
        try {
            return connections.open(ClientSecurity.of(client));
        } catch (InvalidSettingException e) {
            throw new InvalidSettingException(ClientTerms.reword(e.line()));
        }
    }

    /// Returns the event loop of all channels.
    public TaskQueue loop() {
        return network.peers().loops().getFirst();
    }

    public HttpHost http() {
        return network;
    }

    /// Parses a list of `HOST:PORT`.
    ///
    /// @param name the setting or option, for messages
    /// @throws InvalidSettingException if there is no server, or an address is invalid
    public static List<PeerAddress> addresses(String name, String servers) {
        List<PeerAddress> addresses =
                Stream.of(servers.split(","))
                        .filter(server -> !server.isBlank())
                        .map(server -> address(name, server))
                        .toList();
        if (addresses.isEmpty()) {
            throw new InvalidSettingException(name + " is not set");
        }
        return addresses;
    }

    private static PeerAddress address(String name, String server) {
        return HostPort.parse(server.strip())
                .map(parsed -> new PeerAddress(parsed.host(), parsed.port()))
                .orElseThrow(() ->
                        new InvalidSettingException(
                                "%s must be a list of HOST:PORT, but contains '%s'"
                                        .formatted(name, server)));
    }

    @Override
    public void close() {
        network.close();
        connections.close();
        coldReads.close();
    }
}
