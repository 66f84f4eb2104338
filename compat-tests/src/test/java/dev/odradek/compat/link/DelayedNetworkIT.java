package dev.odradek.compat.link;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Requirement;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class DelayedNetworkIT {
    private static final Path NAMESPACE = Path.of("/proc/thread-self/ns/net");
    private static final int PORT = 9092;

    @BeforeEach
    void requireNetwork() {
        DelayedNetwork.whyUnavailable().ifPresent(Requirement::notAllowed);
    }

    /// A slow machine cannot break the lower bound.
    @Test
    void delaysBothDirections() throws IOException {
        var roundTrip = Duration.ofMillis(100);
        try (var network = new DelayedNetwork()) {
            network.roundTrip(roundTrip);
            assertThat(echo(network.delayPort(PORT))).isGreaterThanOrEqualTo(roundTrip);
        }
    }

    @Test
    void doesNotDelayOtherPorts() throws IOException {
        try (var network = new DelayedNetwork()) {
            network.roundTrip(Duration.ofDays(1));
            network.delayPort(PORT);
            echo(PORT + 1);
        }
    }

    @Test
    void returnsToHostNetwork() throws IOException {
        Path host = Files.readSymbolicLink(NAMESPACE);
        try (var _ = new DelayedNetwork()) {
            assertThat(Files.readSymbolicLink(NAMESPACE)).isNotEqualTo(host);
        }
        assertThat(Files.readSymbolicLink(NAMESPACE)).isEqualTo(host);
    }

    private static Duration echo(int port) throws IOException {
        try (var listener = new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
                var client = new Socket(listener.getInetAddress(), port);
                Socket server = listener.accept()) {
            long start = System.nanoTime();
            client.getOutputStream().write(42);
            server.getOutputStream().write(server.getInputStream().read());
            assertThat(client.getInputStream().read()).isEqualTo(42);
            return Duration.ofNanos(System.nanoTime() - start);
        }
    }
}
