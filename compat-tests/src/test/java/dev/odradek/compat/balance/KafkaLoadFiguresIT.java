package dev.odradek.compat.balance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.TextNode;
import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Cluster;
import dev.odradek.compat.harness.KafkaRelease;
import dev.odradek.compat.harness.Member;
import dev.odradek.compat.harness.Node.Kind;
import dev.odradek.compat.harness.Ports;
import dev.odradek.compat.harness.Shape;
import dev.odradek.compat.traffic.Topics;
import dev.odradek.compat.traffic.Traffic;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLConnection;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.util.Map;
import java.util.function.IntUnaryOperator;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Collects load figures in a cluster of a controller, an Odradek broker and a Kafka broker, and
/// then lets Kafka take the controller's place for a while. With the oldest release, the cluster
/// has no directory IDs.
@Tag("long")
class KafkaLoadFiguresIT {
    private static final String TOPIC = "measured";
    private static final int ODRADEK = 2;
    private static final int KAFKA = 3;

    private final int httpPort = Ports.free();

    static Stream<KafkaRelease> releases() {
        return Stream.of(KafkaRelease.ALL.getFirst(), KafkaRelease.REFERENCE);
    }

    @ParameterizedTest
    @MethodSource("releases")
    void pollsKafkaBrokerAndToleratesKafkaController(KafkaRelease release) throws Exception {
        try (Cluster cluster =
                Cluster.create(
                        "kafka-load",
                        Shape.apart(1, 2).with(Shape.Voters.STATIC),
                        this::settings,
                        IntUnaryOperator.identity())) {
            // The release's own tool formats the nodes, so that they get its metadata version.
            cluster.members().forEach(each -> release.installOn(each.become(Kind.KAFKA).node()));
            cluster.format();
            Member controller = cluster.member(1).become(Kind.ODRADEK);
            cluster.member(ODRADEK).become(Kind.ODRADEK);
            cluster.start();

            checkFiguresUnderWrites(cluster);

            // The broker's next heartbeat still has the field. If Kafka rejected it, the broker
            // would
            // repeat it, and could not complete its controlled shutdown.
            controller.stop().become(Kind.KAFKA).start();
            new Topics(cluster.bootstrap()).create("created-by-kafka", 2, Map.of());
            Member broker = cluster.member(ODRADEK).stop();
            assertThat(broker.node().process().out())
                    .doesNotContain("Controlled shutdown timed out", "Heartbeat of broker");
            broker.start();

            controller.stop().become(Kind.ODRADEK).start();
            awaitLoad(ODRADEK, load -> load.path("sizeBytes").asLong() > 0);
            awaitLoad(KAFKA, load -> load.path("sizeBytes").asLong() > 0);
        }
    }

    private Map<String, String> settings(int nodeId) {
        return nodeId == 1
                ? Map.of(
                        "odradek.balancer.mode",
                        "advise",
                        "odradek.http.port",
                        Integer.toString(httpPort))
                : Map.of();
    }

    /// Both brokers have all replicas, so the polled figures must agree with the counted ones.
    private void checkFiguresUnderWrites(Cluster cluster) throws Exception {
        try (var traffic =
                Traffic.startWithoutGroups(cluster, Traffic.Plan.batched(TOPIC), 1, 30_000)) {
            JsonNode polled =
                    awaitLoad(
                            KAFKA,
                            load -> {
                                double counted = load(ODRADEK).path("bytesInPerSecond").asDouble();
                                return counted > 0
                                        && Math.abs(
                                                        load.path("bytesInPerSecond").asDouble()
                                                                        / counted
                                                                - 1)
                                                < 0.2;
                            });
            JsonNode counted = load(ODRADEK);

            assertThat(polled.path("polled").asBoolean()).isTrue();
            assertThat(counted.path("polled").asBoolean()).isFalse();
            assertThat(polled.path("directories")).hasSize(1);
            assertThat(polled.at("/directories/0/path").asText())
                    .isEqualTo(cluster.member(KAFKA).node().dataDirectory().toString());
            // Only Kafka includes the reserved blocks.
            FileStore store = Files.getFileStore(cluster.member(KAFKA).node().dataDirectory());
            long reservedBytes = store.getUnallocatedSpace() - store.getUsableSpace();
            assertThat(polled.at("/directories/0/capacityBytes").asLong())
                    .isEqualTo(store.getTotalSpace());
            // Other processes write between the two measurements of the free space.
            assertThat(counted.at("/directories/0/capacityBytes").asLong())
                    .isCloseTo(store.getTotalSpace() - reservedBytes, within(64L << 20));
            var _ = traffic.finish();
        }
    }

    private JsonNode awaitLoad(int brokerId, Predicate<JsonNode> condition) {
        return Await.until("the load of broker " + brokerId, () -> load(brokerId), condition);
    }

    private JsonNode load(int brokerId) {
        try {
            URLConnection http =
                    URI.create("http://127.0.0.1:" + httpPort + "/balancer")
                            .toURL()
                            .openConnection();
            http.setReadTimeout(60_000);
            try (InputStream body = http.getInputStream()) {
                for (JsonNode broker : new ObjectMapper().readTree(body).path("brokers")) {
                    if (broker.path("id").asInt() == brokerId) {
                        return broker.path("load");
                    }
                }
                return MissingNode.getInstance();
            }
        } catch (IOException e) {
            // The port opens, and the controller becomes active, shortly after the node has
            // started.
            return TextNode.valueOf(e.toString());
        }
    }
}
