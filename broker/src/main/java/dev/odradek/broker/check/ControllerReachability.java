package dev.odradek.broker.check;

import dev.odradek.broker.check.Finding.Area;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.setting.HostPort;
import dev.odradek.metadata.ClusterImage;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.LinkedHashSet;
import java.util.Set;

/// Checks that a controller accepts connections at one of the addresses that the node knows.
final class ControllerReachability {
    private static final int CONNECT_TIMEOUT_MS = 3_000;

    private ControllerReachability() {}

    /// A controller is not checked, because it may be the first node of its cluster to start.
    ///
    /// @param image the node's copy of the metadata, which knows the voters of a dynamic quorum
    static void check(BrokerConfig config, ClusterImage image, Findings findings) {
        if (config.isController()) {
            return;
        }
        Set<HostPort> addresses = new LinkedHashSet<>(config.bootstrapControllers());
        config.voters().forEach(voter -> addresses.add(voter.address()));
        if (config.voters().isEmpty()) {
            image.controllers().values().stream()
                    .flatMap(controller -> controller.endpoints().values().stream())
                    .forEach(endpoint ->
                            addresses.add(new HostPort(endpoint.host(), endpoint.port())));
        }
        if (addresses.stream().noneMatch(ControllerReachability::acceptsConnections)) {
            findings.problem(
                    Area.NETWORK,
                    "The broker cannot register with the controller, because none accepts"
                            + " connections at "
                            + StopCheck.abbreviated(addresses)
                            + "; start the controllers, or correct controller.quorum.voters or"
                            + " controller.quorum.bootstrap.servers");
        }
    }

    private static boolean acceptsConnections(HostPort address) {
        try (var socket = new Socket()) {
            socket.connect(
                    new InetSocketAddress(address.host(), address.port()), CONNECT_TIMEOUT_MS);
            return true;
        } catch (IOException _) {
            return false;
        }
    }
}
