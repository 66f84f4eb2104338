package dev.odradek.compat.frameworks;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Child;
import dev.odradek.compat.harness.Home;
import dev.odradek.compat.harness.Ports;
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

/// Starts the processes of a Connect worker with `exactly.once.source.support` and one connector.
final class ConnectWorker {
    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    /// For the brokers. The tasks of a killed worker are reassigned when its session expires.
    static final Map<String, String> SHORT_SESSIONS =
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
            config.storage.replication.factor=-1
            offset.storage.topic=connect-offsets
            offset.storage.replication.factor=-1
            offset.storage.partitions=2
            status.storage.topic=connect-status
            status.storage.replication.factor=-1
            status.storage.partitions=1
            """;

    private final int port = Ports.free();
    private final Path directory;
    private final String settings;
    private final String connector;

    /// @param settings additional lines of the worker's properties
    /// @param connector the connector's configuration, as JSON
    ConnectWorker(Path directory, String bootstrap, String settings, String connector) {
        this.directory = directory;
        this.settings = WORKER.formatted(bootstrap, port) + settings;
        this.connector = connector;
    }

    /// The connector is created on the first process. Later ones read it from the config topic.
    Child launch(String name) {
        Path properties = directory.resolve("worker.properties");
        boolean first = !Files.exists(properties);
        try {
            Files.writeString(properties, settings);
            Child worker =
                    Child.start(
                            directory,
                            name,
                            Map.of(
                                    "LOG_DIR", directory.resolve("logs").toString(),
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
                createConnector();
            }
            return worker;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void createConnector() throws IOException {
        URI address = URI.create("http://127.0.0.1:" + port + "/connectors/source/config");
        var request =
                HttpRequest.newBuilder(address)
                        .header("Content-Type", "application/json")
                        .PUT(HttpRequest.BodyPublishers.ofString(connector))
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
