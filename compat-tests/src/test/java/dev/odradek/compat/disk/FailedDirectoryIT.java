package dev.odradek.compat.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Clients;
import dev.odradek.compat.harness.Folders;
import dev.odradek.compat.harness.Home;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.StockTool;
import dev.odradek.compat.traffic.Topics;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.InvalidMetadataException;
import org.apache.kafka.common.errors.TimeoutException;
import org.junit.jupiter.api.Test;

/// One of two log directories fails under stock clients. The failure is caused by a directory at
/// the path of the next segment, which also stops root from creating the file.
class FailedDirectoryIT {
    private static final String TOPIC = "spread";
    private static final int PARTITIONS = 6;
    private static final int HALF_A_SEGMENT = 600_000;
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final Path first = Home.work().resolve("failed-directory-first");
    private final Path second = Home.work().resolve("failed-directory-second");

    @Test
    void healthyDirectoryKeepsServingAndRestartRestoresFailedOne() throws Exception {
        Folders.deleteTree(first);
        Folders.deleteTree(second);
        var settings = new HashMap<String, String>();
        settings.put("log.dirs", first + "," + second);
        settings.put("metadata.log.dir", first.toString());
        settings.put("log.segment.bytes", "1048576");
        try (Node node = Node.create("failed-directory", settings)) {
            node.format(Node.Kind.underTest()).start(Node.Kind.underTest());
            new Topics(node.bootstrap()).create(TOPIC, PARTITIONS, Map.of());
            List<Integer> failed = partitionsIn(second);
            List<Integer> healthy = partitionsIn(first);
            assertThat(failed).hasSize(PARTITIONS / 2);
            assertThat(healthy).hasSize(PARTITIONS / 2);
            int one = failed.getFirst();
            Path obstacle = second.resolve(TOPIC + "-" + one).resolve("%020d.log".formatted(1));
            try (var producer = producer(node)) {
                send(producer, one);
                Files.createDirectories(obstacle);
                Files.writeString(obstacle.resolve("in the way"), "");

                // The send fails with KAFKA_STORAGE_ERROR, or times out once the partition is known
                // to have no leader.
                assertThatThrownBy(() -> send(producer, one))
                        .isInstanceOf(ExecutionException.class)
                        .cause()
                        .isInstanceOfAny(InvalidMetadataException.class, TimeoutException.class);

                for (int partition : healthy) {
                    send(producer, partition);
                }
            }
            awaitLogDirsOutput(node, "KafkaStorageException");
            assertThat(describeTopic(node)).contains("Leader: none");
            for (int partition : failed) {
                assertThat(first.resolve(TOPIC + "-" + partition)).doesNotExist();
            }

            Files.delete(obstacle.resolve("in the way"));
            Files.delete(obstacle);
            node.stop().start(Node.Kind.underTest());
            try (var producer = producer(node)) {
                for (int partition = 0; partition < PARTITIONS; partition++) {
                    send(producer, partition);
                }
            }
            assertThat(new Topics(node.bootstrap()).end(TOPIC, one)).isEqualTo(2);
            node.stop();
        }
    }

    private static List<Integer> partitionsIn(Path directory) throws IOException {
        var found = new ArrayList<Integer>();
        for (int partition = 0; partition < PARTITIONS; partition++) {
            if (Files.isDirectory(directory.resolve(TOPIC + "-" + partition))) {
                found.add(partition);
            }
        }
        return found;
    }

    private static KafkaProducer<byte[], byte[]> producer(Node node) {
        return Clients.of(node.bootstrap())
                .with("acks", "all")
                .with("request.timeout.ms", 5_000)
                .with("linger.ms", 0)
                .with("delivery.timeout.ms", 8_000)
                .producer();
    }

    private static void send(KafkaProducer<byte[], byte[]> producer, int partition)
            throws Exception {
        producer.send(new ProducerRecord<>(TOPIC, partition, null, new byte[HALF_A_SEGMENT])).get();
    }

    private static void awaitLogDirsOutput(Node node, String wanted) {

        Await.within(TIMEOUT)
                .until(
                        wanted,
                        () ->
                                StockTool.run(
                                                "log-dirs",
                                                "--bootstrap-server",
                                                node.bootstrap(),
                                                "--describe")
                                        .succeeded(),
                        output -> output.contains(wanted));
    }

    private static String describeTopic(Node node) {
        return StockTool.run(
                        "topics",
                        "--bootstrap-server",
                        node.bootstrap(),
                        "--describe",
                        "--topic",
                        TOPIC)
                .succeeded();
    }
}
