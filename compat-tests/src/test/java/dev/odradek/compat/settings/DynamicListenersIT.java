package dev.odradek.compat.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.compat.harness.Clients;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.Ports;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.ConnectException;
import java.net.Socket;
import java.time.Duration;
import java.util.Collection;
import java.util.HexFormat;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Test;

/// Tests dynamic updates of listeners and thread counts with Kafka's Admin client.
class DynamicListenersIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final String UPDATED = "Updated the broker listeners";

    @Test
    void listenerIsAddedAndRemovedWhileThreadCountsChange() throws Exception {
        int port = Ports.free();
        try (Node node =
                Node.create(
                        "dynamic-listeners",
                        Map.of("replica.selector.class", "org.example.Absent"))) {
            node.format(Node.Kind.ODRADEK).start(Node.Kind.ODRADEK);
            assertThat(node.process().out()).contains("the replica selector cannot be used");
            String listeners =
                    "PLAINTEXT://%s,CONTROLLER://%s,EXTRA://127.0.0.1:%d"
                            .formatted(node.bootstrap(), node.bootstrap("CONTROLLER"), port);
            Map<String, String> settings =
                    Map.of(
                            "listeners",
                            listeners,
                            "listener.security.protocol.map",
                            "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,EXTRA:PLAINTEXT",
                            "num.io.threads",
                            "16",
                            "num.network.threads",
                            "2",
                            "num.recovery.threads.per.data.dir",
                            "4");
            try (Admin admin = Clients.of(node.bootstrap()).admin()) {
                alter(admin, OpType.SET, settings);
                awaitUpdates(node, 1);
                try (var client = new Socket("127.0.0.1", port)) {
                    client.setSoTimeout((int) TIMEOUT.toMillis());
                    callApiVersions(client);
                    alter(admin, OpType.DELETE, settings);
                    awaitUpdates(node, 2);
                    assertThat(client.getInputStream().read()).isEqualTo(-1);
                }
                assertThatThrownBy(() -> new Socket("127.0.0.1", port).close())
                        .isInstanceOf(ConnectException.class);
                assertThat(admin.describeCluster().nodes().get()).hasSize(1);
            }
            node.stop();
            assertThat(node.process().out()).doesNotContain("has no effect", "ERROR");
        }
    }

    /// Sends a request and reads its response. A node accepts a connection only once it has data.
    private static void callApiVersions(Socket client) throws IOException {
        client.getOutputStream().write(HexFormat.of().parseHex("0000000a0012000000000001ffff"));
        var in = new DataInputStream(client.getInputStream());
        in.skipNBytes(in.readInt());
    }

    private static void awaitUpdates(Node node, int count) {
        node.process()
                .awaitOutput(
                        UPDATED,
                        out -> out.lines().filter(line -> line.contains(UPDATED)).count() == count,
                        TIMEOUT);
    }

    private static void alter(Admin admin, OpType type, Map<String, String> settings)
            throws Exception {
        Collection<AlterConfigOp> operations =
                settings.entrySet().stream()
                        .map(each ->
                                new AlterConfigOp(
                                        new ConfigEntry(each.getKey(), each.getValue()), type))
                        .toList();
        admin.incrementalAlterConfigs(
                        Map.of(new ConfigResource(ConfigResource.Type.BROKER, "1"), operations))
                .all()
                .get();
    }
}
