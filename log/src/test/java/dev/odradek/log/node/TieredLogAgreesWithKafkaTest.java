package dev.odradek.log.node;

import static dev.odradek.log.Batches.batch;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.log.KafkaLog;
import dev.odradek.log.LogConfig;
import dev.odradek.log.LogTiering.Restart;
import dev.odradek.log.OffsetForTime;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.TieringConfig;
import dev.odradek.log.checkpoint.EpochCheckpoint;
import dev.odradek.log.checkpoint.OffsetCheckpoint;
import dev.odradek.log.epoch.LeaderEpochs;
import dev.odradek.log.producer.AppendOrigin;
import dev.odradek.log.retain.RetentionConfig;
import dev.odradek.log.segment.SegmentConfig;
import dev.odradek.log.segment.SegmentFiles;
import dev.odradek.log.segment.SegmentFiles.Kind;
import dev.odradek.log.segment.TimestampOffset;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Compares a tiered log with Apache Kafka's, and opens each one's directory with the other.
final class TieredLogAgreesWithKafkaTest {
    private static final int BATCH_BYTES = record(0).readableBytes();
    private static final List<Long> LOOKUPS =
            List.of(
                    OffsetForTime.EARLIEST,
                    OffsetForTime.EARLIEST_LOCAL,
                    OffsetForTime.LATEST_TIERED,
                    OffsetForTime.EARLIEST_PENDING_UPLOAD);

    @TempDir Path ours;
    @TempDir Path theirs;

    private static ByteBuf record(int offset) {
        return batch().at(System.currentTimeMillis())
                .producer(offset / 3, 0, offset % 3)
                .of("value");
    }

    /// Returns a config with segments of two batches.
    private static LogConfig config(boolean copyDisabled, long localBatches, long totalBatches) {
        return LogConfig.defaults()
                .with(SegmentConfig.DEFAULTS.withSegmentBytes(2 * BATCH_BYTES))
                .with(
                        new RetentionConfig(
                                true, -1, Math.max(-1, totalBatches * BATCH_BYTES), 3_600_000))
                .with(
                        new TieringConfig(
                                true, copyDisabled, false, -1, localBatches * BATCH_BYTES, 0, -1));
    }

    private static List<String> facts(PartitionLog log) {
        var facts = new ArrayList<String>();
        facts.add(log.segmentCount() + " segments until " + log.logEndOffset());
        for (long lookup : LOOKUPS) {
            TimestampOffset found = Objects.requireNonNull(log.offsetForTimestamp(lookup));
            facts.add(lookup + ": " + found.offset() + " " + found.leaderEpoch());
        }
        log.epochs()
                .entries()
                .forEach(each -> facts.add(each.epoch() + " from " + each.startOffset()));
        log.activeProducers()
                .forEach(each ->
                        facts.add("producer " + each.producerId() + " " + each.lastSequence()));
        return facts;
    }

    private static List<String> facts(KafkaLog kafka) {
        var facts = new ArrayList<String>();
        facts.add(kafka.log.numberOfSegments() + " segments until " + kafka.log.logEndOffset());
        for (long lookup : LOOKUPS) {
            var found =
                    kafka.log
                            .fetchOffsetByTimestamp(lookup, Optional.empty())
                            .timestampAndOffsetOpt()
                            .orElseThrow();
            facts.add(lookup + ": " + found.offset + " " + found.leaderEpoch.orElse(-1));
        }
        kafka.log
                .leaderEpochCache()
                .epochEntries()
                .forEach(each -> facts.add(each.epoch() + " from " + each.startOffset()));
        kafka.log
                .activeProducers()
                .forEach(each ->
                        facts.add("producer " + each.producerId() + " " + each.lastSequence()));
        return facts;
    }

    @ParameterizedTest
    @CsvSource({
        "false, 0, -1, -1",
        "false, 0, -1, 4",
        "false, 0, -1, 7",
        "false, 0, -1, 8",
        "false, 4, -1, 7",
        "true, 0, -1, 7",
        "true, 4, 4, 1"
    })
    void retentionLeavesTheSameLogAndEitherOpensTheOthers(
            boolean copyDisabled, long localBatches, long totalBatches, long lastTiered)
            throws IOException {
        var node = new TestNode(ours);
        node.config = config(copyDisabled, localBatches, totalBatches);
        PartitionLog log = node.start();
        long start;
        try (var kafka = new KafkaLog(theirs.resolve("orders-0"), node.config, true, 0, 0)) {
            for (int offset = 0; offset < 9; offset++) {
                log.appendAsLeader(record(offset), offset / 4, AppendOrigin.CLIENT);
                kafka.append(record(offset), offset / 4, false);
            }
            log.highWatermark(9);
            log.tiering().tieredUpTo(lastTiered);
            log.maintenance().applyRetention();
            kafka.log.updateHighWatermark(9);
            kafka.log.updateHighestOffsetInRemoteStorage(lastTiered);
            kafka.log.deleteOldSegments();
            assertThat(facts(log)).containsExactlyInAnyOrderElementsOf(facts(kafka));
            start = kafka.log.logStartOffset();
        }
        node.stop();
        Map<?, Long> checkpoint = OffsetCheckpoint.LOG_START.read(node.disk, ours);
        assertThat(checkpoint).isEqualTo(Map.of(TestNode.ORDERS, start));

        // Both recover the directory, because only a whole broker marks it as cleanly shut down.
        OffsetCheckpoint.LOG_START.write(node.disk, theirs, Map.of(TestNode.ORDERS, start));
        try (var replacement = new TestNode(theirs);
                var kafka = new KafkaLog(node.partitionPath(), node.config, false, start, 0)) {
            replacement.config = node.config;
            assertThat(facts(replacement.start()))
                    .containsExactlyInAnyOrderElementsOf(facts(kafka));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void kafkaOpensALogThatRestartedFromRemoteStorage(boolean isClean) throws IOException {
        LogConfig config = config(false, 0, -1);
        try (var kafka = new KafkaLog(theirs.resolve("orders-0"), config, true, 0, 0)) {
            for (int offset = 0; offset < 5; offset++) {
                kafka.append(record(offset), offset / 3, false);
            }
        }
        Path leader = theirs.resolve("orders-0");
        var node = new TestNode(ours);
        node.config = config;
        PartitionLog log = node.start();
        var epochs = LeaderEpochs.of(EpochCheckpoint.read(node.disk, leader));
        byte[] snapshot = Files.readAllBytes(SegmentFiles.path(leader, 4, Kind.PRODUCER_SNAPSHOT));
        assertThat(log.tiering().restartFrom(1, 4, epochs, snapshot)).isEqualTo(Restart.RESTARTED);
        List<String> expected = facts(log);
        assertThat(expected).contains("0 from 1", "1 from 3", "producer 0 2", "producer 1 0");
        if (isClean) {
            node.stop();
        } else {
            node.kill();
        }
        long start =
                Objects.requireNonNull(
                        OffsetCheckpoint.LOG_START.read(node.disk, ours).get(TestNode.ORDERS));
        try (var kafka = new KafkaLog(node.partitionPath(), config, isClean, start, 0)) {
            kafka.log.updateHighestOffsetInRemoteStorage(3);
            assertThat(facts(kafka)).containsExactlyInAnyOrderElementsOf(expected);
        }
    }
}
