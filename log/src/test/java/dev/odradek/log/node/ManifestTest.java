package dev.odradek.log.node;

import static dev.odradek.log.Batches.batch;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.log.AppendOutcome;
import dev.odradek.log.KafkaLog;
import dev.odradek.log.LogConfig;
import dev.odradek.log.LogSlice;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.ReadBound;
import dev.odradek.log.producer.AppendOrigin;
import dev.odradek.log.recover.LogSummary;
import dev.odradek.log.segment.SegmentConfig;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests when startup restores a log from the manifest of the last clean shutdown, and when it must
/// ignore the manifest.
final class ManifestTest {
    private static final String MANIFEST = ".odradek-manifest";
    private static final String MARKER = ".kafka_cleanshutdown";

    @TempDir private Path path;
    private TestNode node;
    private PartitionLog log;

    @BeforeEach
    void start() {
        node = new TestNode(path);
        node.config =
                LogConfig.defaults()
                        .with(
                                SegmentConfig.DEFAULTS
                                        .withSegmentBytes(1_000)
                                        .withIndexIntervalBytes(100));
        log = node.start();
    }

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void opensSegmentsLazily() throws IOException {
        fill();
        String before = facts(log);
        List<String> values = TestNode.values(log);

        log = node.restart();

        assertThat(node.handles.size()).isZero();
        assertThat(facts(log)).isEqualTo(before);
        assertThat(TestNode.values(log)).isEqualTo(values);
        assertThat(node.handles.size()).isPositive();
        assertThat(path.resolve(MANIFEST)).as("manifest while the node is running").doesNotExist();
    }

    @Test
    void startupWithAndWithoutManifestYieldsSameState() throws IOException {
        fill();
        log = node.restart();
        String resumed = facts(log);
        long stable = log.lastStableOffset();
        List<String> values = TestNode.values(log);
        node.stop();
        Files.delete(path.resolve(MANIFEST));

        log = node.start();

        assertThat(facts(log)).isEqualTo(resumed);
        assertThat(log.lastStableOffset()).isEqualTo(stable).isLessThan(log.logEndOffset());
        assertThat(TestNode.values(log)).isEqualTo(values);
    }

    @Test
    void indexesAppendsAfterManifestStartup() throws IOException {
        fill();
        log = node.restart();
        for (int i = 0; i < 30; i++) {
            append(batch().at(5_000 + i).of("more " + i));
        }
        List<String> values = TestNode.values(log);

        assertThat(log.offsetForTimestamp(5_020))
                .extracting(found -> found.timestampMs())
                .isEqualTo(5_020L);
        for (long offset = 0; offset < log.logEndOffset(); offset++) {
            var slice = (LogSlice) log.read(offset, 1, ReadBound.LOG_END, true);
            assertThat(slice.isEmpty()).isFalse();
            slice.release();
        }
        log = node.restart();
        assertThat(TestNode.values(log)).isEqualTo(values);
        assertThat(KafkaLog.dumpLogErrors(node.partitionPath(), "--index-sanity-check")).isEmpty();
    }

    @Test
    void restoresProducerState() throws IOException {
        append(batch().producer(7, 0, 0).of("a", "b"));
        log = node.restart();

        assertThat(append(batch().producer(7, 0, 0).of("a", "b")))
                .isInstanceOf(AppendOutcome.Duplicate.class);
        assertThat(append(batch().producer(7, 0, 5).of("gap")))
                .isInstanceOf(AppendOutcome.Rejected.class);
        assertThat(append(batch().producer(7, 0, 2).of("c")))
                .isInstanceOf(AppendOutcome.Appended.class);
    }

    @Test
    void writesManifestAgainWithoutNewAppends() throws IOException {
        fill();
        String before = facts(log);
        log = node.restart();
        log = node.restart();

        assertThat(node.handles.size()).isZero();
        assertThat(facts(log)).isEqualTo(before);
    }

    @Test
    void ignoresManifestAfterShutdownOfAnotherBroker() throws IOException {
        fill();
        node.stop();
        assertThat(path.resolve(MANIFEST)).exists();
        byte[] marker = Files.readAllBytes(path.resolve(MARKER));
        // Kafka deletes the marker, appends, and writes a new marker with the same content.
        Files.delete(path.resolve(MARKER));
        appendByKafka("by Kafka");
        Files.write(path.resolve(MARKER), marker);

        log = node.start();

        assertThat(TestNode.values(log)).endsWith("by Kafka");
    }

    @Test
    void ignoresManifestInCopiedDirectory() throws IOException {
        fill();
        node.stop();
        Path marker = path.resolve(MARKER);
        Files.copy(marker, path.resolve("copy"), StandardCopyOption.COPY_ATTRIBUTES);
        Files.move(path.resolve("copy"), marker, StandardCopyOption.REPLACE_EXISTING);

        log = node.start();

        assertThat(node.handles.size()).as("the segments were opened").isPositive();
    }

    @Test
    void ignoresManifestEntryIfSegmentChanged() throws IOException {
        fill();
        node.stop();
        Path last = segments(".log").getLast();
        long end = log.logEndOffset();
        Files.write(last, bytes(batch().offset(end).of("x")), StandardOpenOption.APPEND);

        log = node.start();

        assertThat(log.logEndOffset()).isEqualTo(end + 1);
        assertThat(TestNode.values(log)).endsWith("x");
    }

    @Test
    void ignoresManifestEntryIfFileIsMissing() throws IOException {
        fill();
        List<String> values = TestNode.values(log);
        node.stop();
        Files.delete(segments(".index").getFirst());

        log = node.start();

        assertThat(TestNode.values(log)).isEqualTo(values);
        assertThat(segments(".index")).hasSameSizeAs(segments(".log"));
    }

    @Test
    void rebuildsTruncatedIndex() throws IOException {
        fill();
        List<String> values = TestNode.values(log);
        node.stop();
        Path index = segments(".timeindex").getLast();
        try (var file = Files.newByteChannel(index, StandardOpenOption.WRITE)) {
            file.truncate(5);
        }

        log = node.start();

        assertThat(TestNode.values(log)).isEqualTo(values);
        assertThat(Files.size(segments(".timeindex").getLast()) % 12).isZero();
    }

    @Test
    void doesNotRestoreLogWithoutDirectory() throws IOException {
        fill();
        node.stop();
        node.disk.deleteTree(node.partitionPath());

        node.open();

        assertThat(node.directories.get(TestNode.ORDERS)).isNull();
    }

    @Test
    void ignoresCorruptManifest() throws IOException {
        fill();
        List<String> values = TestNode.values(log);
        node.stop();
        byte[] bytes = Files.readAllBytes(path.resolve(MANIFEST));
        bytes[bytes.length / 2]++;
        Files.write(path.resolve(MANIFEST), bytes);

        log = node.start();

        assertThat(TestNode.values(log)).isEqualTo(values);
    }

    @Test
    void doesNotUseManifestAfterCrash() throws IOException {
        fill();
        log = node.restart();
        append(batch().of("later"));
        List<String> values = TestNode.values(log);

        log = node.killAndRestart();

        assertThat(TestNode.values(log)).isEqualTo(values);
    }

    @Test
    void unusedLogHasOnlyPartitionMetadataFile() throws IOException {
        String before = facts(log);
        assertThat(names()).containsExactly("partition.metadata");

        log = node.restart();

        assertThat(facts(log)).isEqualTo(before);
        assertThat(names()).containsExactly("partition.metadata");
        assertThat(log.offsetForTimestamp(0)).isNull();
        assertThat(log.maintenance().applyRetention()).isZero();
        node.stop();
        Files.delete(path.resolve(MANIFEST));
        log = node.start();
        assertThat(names()).containsExactly("partition.metadata");
        append(batch().of("first"));
        log = node.restart();
        assertThat(TestNode.values(log)).containsExactly("first");
        assertThat(names()).contains("00000000000000000000.log", "00000000000000000000.index");
    }

    @Test
    void kafkaAppendsToUnusedLog() throws IOException {
        node.stop();
        appendByKafka("by Kafka");

        log = node.start();

        assertThat(TestNode.values(log)).containsExactly("by Kafka");
    }

    @Test
    void startupCompletesPendingSegmentDeletions() throws IOException {
        fill();
        log.deleteRecordsBefore(log.logEndOffset() - 1);
        assertThat(log.maintenance().applyRetention()).isPositive();
        assertThat(segments(".log.deleted")).isNotEmpty();

        log = node.restart();

        assertThat(segments(".log.deleted")).isEmpty();
    }

    @Test
    void restoresManyLogsWithoutOpeningFiles() throws IOException {
        var logs = new ArrayList<PartitionLog>();
        for (int i = 0; i < 40; i++) {
            var id = new dev.odradek.wire.TopicPartition("many", i);
            PartitionLog each = node.directories.create(id, TestNode.ORDERS_ID, node.config);
            each.assignEpoch(3, 0);
            each.appendAsLeader(batch().producer(9, 0, 0).of("in " + i), 3, AppendOrigin.CLIENT);
            logs.add(each);
        }
        List<String> before = new ArrayList<>();
        for (PartitionLog each : logs) {
            before.add(facts(each));
        }
        node.stop();
        node.open();

        assertThat(node.handles.size()).isZero();
        for (int i = 0; i < 40; i++) {
            var id = new dev.odradek.wire.TopicPartition("many", i);
            PartitionLog each = Objects.requireNonNull(node.directories.get(id));
            assertThat(facts(each)).isEqualTo(before.get(i));
            assertThat(TestNode.values(each)).containsExactly("in " + i);
            assertThat(Files.readString(each.directory().resolve("leader-epoch-checkpoint")))
                    .isEqualTo("0\n1\n3 0\n");
        }
    }

    /// Returns the observable state of a log and its segments.
    static String facts(PartitionLog log) throws IOException {
        LogSummary summary = log.maintenance().summarize();
        var segments = new ArrayList<String>();
        for (var each : summary.segments()) {
            segments.add(
                    each.baseOffset()
                            + ": "
                            + each.log().sizeBytes()
                            + " bytes, aborted "
                            + each.abortedTransactions());
        }
        return summary.partition()
                + " "
                + summary.topicId()
                + " "
                + summary.logStartOffset()
                + ".."
                + summary.logEndOffset()
                + ", high watermark "
                + log.highWatermark()
                + ", epochs "
                + summary.epochs()
                + ", producers "
                + new TreeSet<>(log.activeProducers().stream().map(Object::toString).toList())
                + ", segments "
                + segments;
    }

    private List<String> names() throws IOException {
        try (var files = Files.list(node.partitionPath())) {
            return files.map(file -> file.getFileName().toString()).sorted().toList();
        }
    }

    private void fill() {
        for (int i = 0; i < 40; i++) {
            append(batch().at(1_000 + i).producer(7, 0, i).of("value " + i + "x".repeat(i)));
        }
        append(batch().producer(8, 0, 0).transactional().of("aborted"));
        log.appendAsLeader(
                batch().producer(8, 0, -1).marker(false, 2), 1, AppendOrigin.COORDINATOR);
        append(batch().producer(9, 0, 0).transactional().of("open"));
        log.highWatermark(log.logEndOffset());
        log.maintenance().flush();
        assertThat(log.segmentCount()).isGreaterThan(2);
    }

    private AppendOutcome append(ByteBuf records) {
        AppendOutcome outcome = log.appendAsLeader(records, 1, AppendOrigin.CLIENT);
        log.highWatermark(log.logEndOffset());
        return outcome;
    }

    private void appendByKafka(String value) throws IOException {
        try (var kafka = new KafkaLog(node.partitionPath(), node.config, true, 0, 0)) {
            kafka.append(batch().of(value), 1, false);
            kafka.log.flush(true);
        }
    }

    private static byte[] bytes(ByteBuf buffer) {
        byte[] bytes = new byte[buffer.readableBytes()];
        buffer.readBytes(bytes);
        return bytes;
    }

    private List<Path> segments(String suffix) throws IOException {
        try (var files = Files.list(node.partitionPath())) {
            return files.filter(file -> file.toString().endsWith(suffix)).sorted().toList();
        }
    }
}
