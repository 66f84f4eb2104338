package dev.odradek.compat.start;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Child;
import dev.odradek.compat.harness.Cluster;
import dev.odradek.compat.harness.Home;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.Node.Kind;
import dev.odradek.compat.harness.Requirement;
import dev.odradek.compat.harness.Shape;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests the notifications to a service manager, which systemd awaits with `Type=notify`.
class ServiceNotificationIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final String RECEIVER =
            """
            import socket, sys
            receiver = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
            receiver.bind('\\0' + sys.argv[1])
            print('listening', flush=True)
            while True:
                print(receiver.recv(4096).decode(), flush=True)
            """;

    private final String name = "notify-" + UUID.randomUUID();
    private Child manager;

    @BeforeEach
    void listen() {
        Requirement.program("python3", "python3");
        manager =
                Child.start(
                        Home.work().resolve(name),
                        "manager",
                        Map.of(),
                        List.of("python3", "-c", RECEIVER, name));
        awaitMessage("listening");
    }

    @AfterEach
    void stop() {
        if (manager != null) {
            manager.close();
        }
    }

    @Test
    void onlyRefusalThatNeedsAnOperatorHasItsOwnStatus() throws IOException {
        try (Node node = notifying(Node.create("notifying", Map.of()))) {
            assertThat(node.launch(Kind.ODRADEK).awaitExit(TIMEOUT))
                    .as("unformatted")
                    .isEqualTo(78);
            awaitMessage("kafka-storage.sh format");

            node.format(Kind.ODRADEK);
            try (var _ = new ServerSocket(node.port(), 1, InetAddress.getLoopbackAddress())) {
                assertThat(node.launch(Kind.ODRADEK).awaitExit(TIMEOUT))
                        .as("port in use")
                        .isEqualTo(1);
            }
            assertThat(manager.out()).doesNotContain("READY=1");

            node.start(Kind.ODRADEK);
            awaitMessage("READY=1\nSTATUS=Serving on ");
            node.stop();

            Files.writeString(
                    node.propertiesFile(),
                    Files.readString(node.propertiesFile()) + "\nnum.io.threads=many\n");
            assertThat(node.launch(Kind.ODRADEK).awaitExit(TIMEOUT))
                    .as("invalid setting")
                    .isEqualTo(78);
        }
    }

    @Test
    void firstNodeOfAClusterDoesNotBlockTheStartOfTheOthers() {
        try (Cluster cluster =
                Cluster.create("notifying-first", Shape.combined(3), _ -> Map.of(), port -> port)) {
            cluster.of(Kind.ODRADEK).format();
            notifying(cluster.member(1).node()).launch(Kind.ODRADEK);
            awaitMessage("READY=1\nSTATUS=Not serving yet");

            cluster.member(2).launch();
            awaitMessage("STATUS=Serving on ");
        }
    }

    private Node notifying(Node node) {
        return node.environment("NOTIFY_SOCKET", "@" + name);
    }

    private void awaitMessage(String text) {
        manager.awaitOutput(text, out -> out.contains(text), TIMEOUT);
    }
}
