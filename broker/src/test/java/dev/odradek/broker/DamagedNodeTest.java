package dev.odradek.broker;

import static dev.odradek.broker.RunningCluster.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.wire.ErrorCode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests a whole node whose only replica of a partition is damaged.
@SuppressWarnings("NullAway.Init") // JUnit sets the field
final class DamagedNodeTest {
    private static final String TOPIC = "orders";
    private static final int VALUE_BYTES = 600_000;

    @TempDir Path root;

    private RunningNode newNode() {
        return new RunningNode(root)
                .with("log.initial.task.delay.ms", "0")
                .with("odradek.scrub.interval.ms", "100");
    }

    /// Writes three batches. With 1 MiB per segment, each has its own.
    private static void fill(RunningNode node) throws Exception {
        for (int i = 0; i < 3; i++) {
            await(
                    "an acknowledgement",
                    () ->
                            node.produce(
                                                    TOPIC,
                                                    0,
                                                    System.currentTimeMillis(),
                                                    null,
                                                    new byte[VALUE_BYTES])
                                            .errorCode()
                                    == ErrorCode.NONE.code());
        }
    }

    private Path firstSegment() {
        return root.resolve("data/orders-0/00000000000000000000.log");
    }

    /// @return the original content
    private byte[] damage() throws IOException {
        byte[] original = Files.readAllBytes(firstSegment());
        try (var file = FileChannel.open(firstSegment(), StandardOpenOption.WRITE)) {
            file.write(ByteBuffer.wrap(new byte[] {1}), VALUE_BYTES / 2);
        }
        return original;
    }

    private static String get(ConsoleBrowser http, String path) throws Exception {
        return http.send(http.request(path)).body();
    }

    @Test
    void healthMetricsAndConsoleShowDamageUntilTheFileIsRestored() throws Exception {
        RunningNode node = newNode();
        ConsoleBrowser http = ConsoleBrowser.of(node);
        try (node) {
            node.format().start();
            http.awaitOpen();
            node.createTopic(TOPIC, 1, Map.of("segment.bytes", "1048576"));
            fill(node);

            byte[] original = damage();

            await("the metric", () -> get(http, "/metrics").contains("unavailableoffsets 1"));
            assertThat(get(http, "/metrics")).contains("damagedlogcount 1", "quorum_isdamaged 0");
            assertThat(get(http, "/health/storage"))
                    .contains("has damage in 1 of its logs")
                    .doesNotContain(TOPIC);
            assertThat(http.send(http.request("/health/ready")).statusCode()).isEqualTo(200);
            await(
                    "the overview",
                    () -> get(http, "/console/api/overview").contains("\"damagedLogs\":1"));

            Files.write(firstSegment(), original);

            await(
                    "the recovery",
                    () -> http.send(http.request("/health/storage")).statusCode() == 200);
        }
    }

    @Test
    void segmentIsRepairedFromRemoteStorage() throws Exception {
        Path store = Files.createDirectory(root.resolve("remote"));
        RunningNode node =
                newNode()
                        .with("remote.log.storage.system.enable", "true")
                        .with("remote.log.manager.task.interval.ms", "100")
                        .with("rlmm.config.remote.log.metadata.topic.replication.factor", "1")
                        .with("rlmm.config.remote.log.metadata.topic.num.partitions", "1")
                        .with("rsm.config.storage.root", store.toString());
        ConsoleBrowser http = ConsoleBrowser.of(node);
        try (node) {
            node.format().start();
            http.awaitOpen();
            node.createTopic(
                    TOPIC, 1, Map.of("segment.bytes", "1048576", "remote.storage.enable", "true"));
            fill(node);
            // The copy of the second segment starts when that of the first is complete.
            await("two copies", () -> copiesIn(store) == 2);

            byte[] original = damage();

            await("the repair", () -> get(http, "/metrics").contains("repair_repairs_total 1"));
            assertThat(Arrays.equals(Files.readAllBytes(firstSegment()), original)).isTrue();
        }
    }

    private static long copiesIn(Path store) throws IOException {
        try (var files = Files.walk(store)) {
            return files.filter(file -> file.toString().endsWith(".log")).count();
        } catch (UncheckedIOException _) {
            // A temporary file was renamed during the walk.
            return 0;
        }
    }
}
