package dev.odradek.compat.monitoring;

import static dev.odradek.compat.harness.Shape.Role.BROKER;
import static dev.odradek.compat.harness.Shape.Role.COMBINED;
import static dev.odradek.compat.harness.Shape.Role.CONTROLLER;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Clients;
import dev.odradek.compat.harness.Cluster;
import dev.odradek.compat.harness.Folders;
import dev.odradek.compat.harness.Member;
import dev.odradek.compat.harness.Node.Kind;
import dev.odradek.compat.harness.Ports;
import dev.odradek.compat.harness.Shape;
import dev.odradek.compat.traffic.ClusterAdmin;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests `/health/synced` after crashes. Nodes 1 to 3 are voters, and nodes 1, 2 and 4 are brokers.
@Tag("long")
class SyncedHealthIT {
    private static final String SYNCED = "200 synced\n";

    private final HttpClient http = HttpClient.newHttpClient();
    private final List<Integer> ports = Stream.generate(Ports::free).limit(4).toList();
    private final Cluster cluster =
            Cluster.create(
                    "synced",
                    new Shape(
                            List.of(COMBINED, COMBINED, CONTROLLER, BROKER), Shape.Voters.DYNAMIC),
                    id ->
                            Map.of(
                                    "odradek.http.port",
                                    ports.get(id - 1).toString(),
                                    "replica.fetch.max.bytes",
                                    "1024"),
                    port -> port);

    @BeforeEach
    void start() {
        cluster.of(Kind.ODRADEK).format().start();
        cluster.members().forEach(member -> await(member.id(), "synced", SYNCED));
    }

    @AfterEach
    void stop() {
        cluster.close();
        http.close();
    }

    private String health(int id, String check) {
        var url = URI.create("http://127.0.0.1:" + ports.get(id - 1) + "/health/" + check);
        try {
            var request = HttpRequest.newBuilder(url).timeout(Duration.ofSeconds(10)).build();
            var response = http.send(request, BodyHandlers.ofString());
            return response.statusCode() + " " + response.body();
        } catch (IOException | InterruptedException e) {
            return e.toString();
        }
    }

    private void await(int id, String check, String text) {
        Await.until(
                "node " + id + ": " + text, () -> health(id, check), body -> body.contains(text));
    }

    /// Returns the first response of a node that serves clients.
    private String onceReady(int id) {
        return Await.until(
                "node " + id + " to start",
                () -> health(id, "synced"),
                body -> body.contains(" synced\n") && !body.contains("the node is starting"));
    }

    private static void throttle(ClusterAdmin admin, int bytesPerSecond) {
        var rate = Map.of("leader.replication.throttled.rate", "" + bytesPerSecond);
        admin.set(ClusterAdmin.ALL_BROKERS, rate);
    }

    /// The metadata last showed the broker in the ISR, with a directory that no longer exists.
    @Test
    void brokerThatCrashedAndLostItsDiskMustCatchUp() throws Exception {
        try (var admin = new ClusterAdmin(cluster.bootstrap());
                var producer = Clients.of(cluster.bootstrap()).producer()) {
            var throttled = Map.of("leader.replication.throttled.replicas", "*");
            admin.create("t", 1, List.of(List.of(1, 2, 4)), throttled);
            for (int i = 0; i < 5; i++) {
                producer.send(new ProducerRecord<>("t", new byte[50_000])).get();
            }
            throttle(admin, 1);

            Member broker = cluster.member(4).kill();
            Folders.deleteTree(broker.node().dataDirectory());
            broker.node().format(Kind.ODRADEK, List.of());
            broker.launch();
            assertThat(onceReady(4))
                    .isEqualTo("503 not synced\n1 of 1 replicas are not in the ISR\n");
            assertThat(health(4, "ready")).isEqualTo("200 ready\n");

            throttle(admin, Integer.MAX_VALUE);
            await(4, "synced", SYNCED);
        }
    }

    /// The nodes start one at a time, and the only replica that can lead is on the last one.
    @Test
    void partitionWithoutLeaderDoesNotBlockRestartOfWholeCluster() {
        try (var admin = new ClusterAdmin(cluster.bootstrap())) {
            admin.create("t", 1, List.of(List.of(4, 1)), Map.of("min.insync.replicas", "1"));
        }
        cluster.member(1).stop();
        List.of(4, 3, 2).forEach(id -> cluster.member(id).kill());

        cluster.member(3).launch();
        await(3, "synced", "503 not synced\n");
        cluster.member(2).start();
        await(3, "synced", SYNCED);
        cluster.member(1).start();
        await(1, "synced", SYNCED);
        cluster.member(4).start();
        await(4, "synced", SYNCED);
    }

    @Test
    void controllerThatLostItsDiskIsNoVoter() {
        Member controller = cluster.member(3).kill();
        Folders.deleteTree(controller.node().dataDirectory());
        controller.node().format(Kind.ODRADEK, List.of("--no-initial-controllers"));
        controller.start();

        await(
                3,
                "synced",
                "503 not synced\nthe quorum lists this controller with another directory ID");
        assertThat(health(3, "ready")).isEqualTo("200 ready\n");
    }
}
