package dev.odradek.compat.frameworks;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Child;
import dev.odradek.compat.harness.Home;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.Ports;
import dev.odradek.compat.traffic.CopiedOnce;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs a Connect worker with `exactly.once.source.support`, on which MirrorMaker's source
/// connector copies a topic in two tasks.
@Tag("long")
class ConnectIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    // The tasks of a killed worker are reassigned when its session expires.
    private static final Map<String, String> SHORT_SESSIONS =
            Map.of("group.min.session.timeout.ms", "1000");

    private static final String WORKER =
            """
            bootstrap.servers=%1$s
            listeners=HTTP://127.0.0.1:%2$d
            exactly.once.source.support=enabled
            key.converter=org.apache.kafka.connect.converters.ByteArrayConverter
            value.converter=org.apache.kafka.connect.converters.ByteArrayConverter
            group.id=workers
            session.timeout.ms=3000
            heartbeat.interval.ms=500
            scheduled.rebalance.max.delay.ms=0
            config.storage.topic=connect-configs
            config.storage.replication.factor=1
            offset.storage.topic=connect-offsets
            offset.storage.replication.factor=1
            offset.storage.partitions=2
            status.storage.topic=connect-status
            status.storage.replication.factor=1
            status.storage.partitions=1
            """;

    private static final String CONNECTOR =
            """
            {
              "connector.class": "org.apache.kafka.connect.mirror.MirrorSourceConnector",
              "exactly.once.support": "required",
              "tasks.max": "2",
              "source.cluster.alias": "here",
              "source.cluster.bootstrap.servers": "%1$s",
              "source.consumer.isolation.level": "read_committed",
              "target.cluster.alias": "there",
              "target.cluster.bootstrap.servers": "%1$s",
              "topics": "%2$s",
              "replication.factor": "1",
              "offset-syncs.topic.replication.factor": "1"
            }
            """;

    private final int port = Ports.free();

    @Test
    void sourceConnectorWritesEachRecordOnceAcrossKills() {
        try (Node node = Node.create("connect-exactly-once", SHORT_SESSIONS)) {
            CopiedOnce.acrossKills(
                    node,
                    Node.Kind.underTest(),
                    "here." + CopiedOnce.ORIGINAL,
                    name -> launch(node, name));
        }
    }

    /// The connector is created on the first worker. Later workers read it from the config topic.
    private Child launch(Node node, String name) {
        Path properties = node.directory().resolve("worker.properties");
        boolean first = !Files.exists(properties);
        try {
            Files.writeString(properties, WORKER.formatted(node.bootstrap(), port));
            Child worker =
                    Child.start(
                            node.directory(),
                            name,
                            Map.of(
                                    "LOG_DIR", node.directory().resolve("logs").toString(),
                                    "KAFKA_HEAP_OPTS", "-Xmx384m",
                                    "KAFKA_JVM_PERFORMANCE_OPTS",
                                            "-XX:+UseSerialGC -XX:TieredStopAtLevel=1"),
                            List.of(
                                    Home.checkout()
                                            .resolve("bin/connect-distributed.sh")
                                            .toString(),
                                    properties.toString()));
            if (first) {
                worker.awaitOutput(
                        "the worker to start",
                        out -> out.contains("Kafka Connect started"),
                        TIMEOUT);
                createConnector(CONNECTOR.formatted(node.bootstrap(), CopiedOnce.ORIGINAL));
            }
            return worker;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void createConnector(String settings) throws IOException {
        URI address = URI.create("http://127.0.0.1:" + port + "/connectors/mirror/config");
        var request =
                HttpRequest.newBuilder(address)
                        .header("Content-Type", "application/json")
                        .PUT(HttpRequest.BodyPublishers.ofString(settings))
                        .timeout(TIMEOUT)
                        .build();
        try (var client = HttpClient.newHttpClient()) {
            HttpResponse<String> response =
                    client.send(request, HttpResponse.BodyHandlers.ofString());
            assertThat(response.statusCode()).as(response.body()).isEqualTo(201);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("Interrupted while calling " + address, e);
        }
    }
}
