package dev.odradek.broker;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.node.StorageLostException;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.DescribeLogDirsRequest;
import dev.odradek.wire.message.DescribeLogDirsResponse.DescribeLogDirsResult;
import dev.odradek.wire.message.MetadataRequest;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests a whole node with two log directories, one of which fails. The failure is caused by a
/// non-empty directory at the path of the next segment file.
@SuppressWarnings("NullAway.Init") // JUnit sets the fields
final class FailedDirectoryTest {
    private static final String TOPIC = "orders";
    private static final int PARTITIONS = 4;

    @TempDir Path root;
    private Path metadata;
    private Path other;

    @BeforeEach
    void paths() {
        metadata = root.resolve("data");
        other = root.resolve("other");
    }

    private RunningNode node() throws Exception {
        return new RunningNode(root)
                .with("log.dirs", metadata + "," + other)
                .with("metadata.log.dir", metadata.toString())
                .with("log.segment.bytes", "1048576")
                .format();
    }

    @Test
    void healthyDirectoryKeepsServingAndRestartRestoresFailedOne() throws Exception {
        try (var node = node().start()) {
            node.createTopic(TOPIC, PARTITIONS, Map.of());
            Map<Integer, Path> locations = locations(node);
            assertThat(locations.values()).contains(metadata, other);
            int failedPartition = partitionIn(locations, other);
            int healthyPartition = partitionIn(locations, metadata);
            assertThat(produce(node, failedPartition, 600_000)).isEqualTo(ErrorCode.NONE);
            Path obstacle = obstruct(failedPartition, 1);

            assertThat(produce(node, failedPartition, 600_000))
                    .isEqualTo(ErrorCode.KAFKA_STORAGE_ERROR);

            locations.forEach((partition, location) -> {
                boolean lost = location.equals(other);
                awaitProduce(
                        node, partition, lost ? ErrorCode.KAFKA_STORAGE_ERROR : ErrorCode.NONE);
            });
            awaitFetch(node, failedPartition, ErrorCode.KAFKA_STORAGE_ERROR);
            assertThat(fetch(node, healthyPartition)).isEqualTo(ErrorCode.NONE);
            assertThat(directory(node, other).errorCode())
                    .isEqualTo(ErrorCode.KAFKA_STORAGE_ERROR.code());
            assertThat(directory(node, metadata).errorCode()).isZero();
            awaitLeader(node, failedPartition, -1);
            assertThat(leader(node, healthyPartition)).isEqualTo(1);
            // The partition is not recreated in another directory.
            assertThat(metadata.resolve(TOPIC + "-" + failedPartition)).doesNotExist();

            Files.delete(obstacle.resolve("in the way"));
            Files.delete(obstacle);
            node.restart();
            awaitLeader(node, failedPartition, 1);
            locations.keySet().forEach(partition -> awaitProduce(node, partition, ErrorCode.NONE));
        }
    }

    @Test
    void startsWithDirectoryOfflineIfItsPathIsAFile() throws Exception {
        try (var node = node().start()) {
            node.createTopic(TOPIC, PARTITIONS, Map.of());
            Map<Integer, Path> locations = locations(node);
            int failedPartition = partitionIn(locations, other);
            node.stop();
            Path backup = root.resolve("aside");
            Files.move(other, backup);
            Files.writeString(other, "not a directory");

            node.start();

            awaitProduce(node, failedPartition, ErrorCode.KAFKA_STORAGE_ERROR);
            awaitProduce(node, partitionIn(locations, metadata), ErrorCode.NONE);
            assertThat(directory(node, other).errorCode())
                    .isEqualTo(ErrorCode.KAFKA_STORAGE_ERROR.code());
            assertThat(metadata.resolve(TOPIC + "-" + failedPartition)).doesNotExist();

            node.stop();
            Files.delete(other);
            Files.move(backup, other);
            node.start();
            awaitProduce(node, failedPartition, ErrorCode.NONE);
        }
    }

    @Test
    void reportsMetadataDirectoryFailureImmediately() throws Exception {
        try (var node = node().start()) {
            node.createTopic(TOPIC, PARTITIONS, Map.of());
            int failedPartition = partitionIn(locations(node), metadata);
            assertThat(produce(node, failedPartition, 600_000)).isEqualTo(ErrorCode.NONE);
            obstruct(failedPartition, 1);

            assertThat(produce(node, failedPartition, 600_000))
                    .isEqualTo(ErrorCode.KAFKA_STORAGE_ERROR);

            assertThat(node.bugs)
                    .singleElement()
                    .satisfies(lost ->
                            assertThat(lost)
                                    .isInstanceOf(StorageLostException.class)
                                    .hasMessageContaining("metadata directory " + metadata)
                                    .hasMessageContaining("restart the node"));
            node.bugs.clear();
        }
    }

    /// Creates a directory at the path of the segment that would start at `offset`.
    private Path obstruct(int partition, long offset) throws IOException {
        for (Path directory : new Path[] {metadata, other}) {
            Path log = directory.resolve(TOPIC + "-" + partition);
            if (Files.isDirectory(log)) {
                Path obstacle = log.resolve("%020d.log".formatted(offset));
                Files.createDirectories(obstacle);
                Files.writeString(obstacle.resolve("in the way"), "");
                return obstacle;
            }
        }
        throw new AssertionError("no log of partition " + partition);
    }

    private static int partitionIn(Map<Integer, Path> locations, Path directory) {
        return locations.entrySet().stream()
                .filter(entry -> entry.getValue().equals(directory))
                .findFirst()
                .orElseThrow()
                .getKey();
    }

    private static DescribeLogDirsResult directory(RunningNode node, Path path) throws IOException {
        return node
                .call(Apis.DESCRIBE_LOG_DIRS, 4, new DescribeLogDirsRequest().topics(null))
                .results()
                .stream()
                .filter(result -> result.logDir().equals(path.toString()))
                .findFirst()
                .orElseThrow();
    }

    private Map<Integer, Path> locations(RunningNode node) throws IOException {
        var locations = new TreeMap<Integer, Path>();
        for (Path path : new Path[] {metadata, other}) {
            for (var topic : directory(node, path).topics()) {
                if (topic.name().equals(TOPIC)) {
                    topic.partitions().forEach(p -> locations.put(p.partitionIndex(), path));
                }
            }
        }
        return locations;
    }

    private static ErrorCode produce(RunningNode node, int partition, int bytes)
            throws IOException {
        return ErrorCode.of(
                node.produce(
                                TOPIC,
                                partition,
                                System.currentTimeMillis(),
                                "key".getBytes(StandardCharsets.UTF_8),
                                new byte[bytes])
                        .errorCode());
    }

    private static ErrorCode fetch(RunningNode node, int partition) throws IOException {
        return ErrorCode.of(node.fetch(TOPIC, partition, 0).errorCode());
    }

    private static int leader(RunningNode node, int partition) throws IOException {
        var request =
                new MetadataRequest()
                        .topics(List.of(new MetadataRequest.MetadataRequestTopic().name(TOPIC)));
        return node.call(Apis.METADATA, 12, request).topics().getFirst().partitions().stream()
                .filter(each -> each.partitionIndex() == partition)
                .findFirst()
                .orElseThrow()
                .leaderId();
    }

    private static void awaitLeader(RunningNode node, int partition, int expected)
            throws IOException {
        long deadline = deadline();
        while (leader(node, partition) != expected) {
            assertThat(System.nanoTime()).as("leader %d", expected).isLessThan(deadline);
        }
    }

    /// Retries, because the error can change as the node receives metadata from the controller.
    private static void awaitProduce(RunningNode node, int partition, ErrorCode expected) {
        long deadline = deadline();
        try {
            ErrorCode error = produce(node, partition, 10);
            while (error != expected) {
                assertThat(System.nanoTime())
                        .as("partition %d: %s, not %s", partition, error, expected)
                        .isLessThan(deadline);
                error = produce(node, partition, 10);
            }
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    /// Retries, because committed records stay readable until the node has released the partition.
    private static void awaitFetch(RunningNode node, int partition, ErrorCode expected)
            throws IOException {
        long deadline = deadline();
        while (fetch(node, partition) != expected) {
            assertThat(System.nanoTime()).as("fetch: %s", expected).isLessThan(deadline);
        }
    }

    private static long deadline() {
        return System.nanoTime() + TimeUnit.SECONDS.toNanos(20);
    }
}
