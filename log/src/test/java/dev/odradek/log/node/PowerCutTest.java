package dev.odradek.log.node;

import static dev.odradek.log.Batches.batch;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.log.ActiveProducer;
import dev.odradek.log.CleanedLog;
import dev.odradek.log.FlushConfig;
import dev.odradek.log.LogConfig;
import dev.odradek.log.LogFailureException;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.checkpoint.EpochCheckpoint;
import dev.odradek.log.checkpoint.OffsetCheckpoint;
import dev.odradek.log.compact.CleanerLimits;
import dev.odradek.log.compact.LogCleaner;
import dev.odradek.log.epoch.EpochEntry;
import dev.odradek.log.producer.AppendOrigin;
import dev.odradek.log.segment.SegmentConfig;
import dev.odradek.sim.DiskCall;
import dev.odradek.sim.DiskError;
import dev.odradek.sim.MetadataOrder;
import dev.odradek.sim.SimClock;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.compress.Codec;
import dev.odradek.wire.record.RecordBatchBuilder;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests what must hold regardless of which unsynced data survives a power loss. Includes
/// step-by-step reproductions of the bugs that the random schedules found.
final class PowerCutTest {
    private static final Uuid ID = new Uuid(1, 2);

    private static final LogConfig CONFIG =
            LogConfig.defaults()
                    .with(SegmentConfig.DEFAULTS.withSegmentBytes(500).withIndexIntervalBytes(0));

    private static SimulatedNode node(long seed) {
        return node(seed, MetadataOrder.JOURNALLED, CONFIG);
    }

    private static SimulatedNode node(long seed, MetadataOrder order, LogConfig config) {
        var node = new SimulatedNode(new SplittableRandom(seed), order, config);
        node.createDirectory();
        node.boot();
        return node;
    }

    private static PartitionLog create(SimulatedNode node) {
        return node.directories.create(SimulatedNode.ORDERS, ID, CONFIG);
    }

    private static void append(PartitionLog log, int epoch, int count) {
        for (int i = 0; i < count; i++) {
            long offset = log.logEndOffset();
            log.appendAsLeader(
                    batch().at(SimClock.WALL_START_MS + offset)
                            .producer(7, 0, (int) offset)
                            .of("value " + offset + " of epoch " + epoch),
                    epoch,
                    AppendOrigin.CLIENT);
        }
    }

    private static PartitionLog afterPowerCut(SimulatedNode node) {
        node.disk.cutPower();
        return Objects.requireNonNull(node.boot());
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12})
    void cleanShutdownSurvivesPowerLoss(long seed) throws IOException {
        SimulatedNode node = node(seed);
        PartitionLog log = create(node);
        append(log, 0, 5);
        log.maintenance().flush();
        append(log, 0, 3);
        log.maintenance().flush();
        // The shutdown does not flush the records again, but it does flush their indexes and the
        // producer snapshot.
        node.directories.close(3);

        log = afterPowerCut(node);

        assertThat(node.directories.previousBrokerEpoch()).isEqualTo(3);
        assertThat(log.logEndOffset()).isEqualTo(8);
        assertThat(log.activeProducers())
                .singleElement()
                .extracting(ActiveProducer::lastSequence)
                .isEqualTo(7);
        for (int offset = 0; offset < 8; offset++) {
            assertThat(log.offsetForTimestamp(SimClock.WALL_START_MS + offset))
                    .as("timestamp of offset %d", offset)
                    .extracting(found -> found.offset())
                    .isEqualTo((long) offset);
        }
    }

    @ParameterizedTest
    @EnumSource
    void flushedNewLogKeepsRecordsAndTopicId(MetadataOrder order) {
        for (long seed = 1; seed <= 50; seed++) {
            SimulatedNode node = node(seed, order, CONFIG);
            PartitionLog log = create(node);
            append(log, 0, 3);
            log.maintenance().flush();

            log = afterPowerCut(node);

            assertThat(log.topicId()).as("seed %d", seed).isEqualTo(ID);
            assertThat(log.logEndOffset()).as("seed %d", seed).isEqualTo(3);
        }
    }

    @ParameterizedTest
    @EnumSource
    void firstAcknowledgedRecordOfNewLogSurvives(MetadataOrder order) {
        LogConfig flushing = CONFIG.with(new FlushConfig(1, Long.MAX_VALUE));
        for (long seed = 1; seed <= 50; seed++) {
            SimulatedNode node = node(seed, order, flushing);
            PartitionLog log = node.directories.create(SimulatedNode.ORDERS, ID, flushing);
            append(log, 0, 1);
            assertThat(log.awaitsFlush(1)).isTrue();
            node.tasks.runDue();
            assertThat(log.committableOffset()).isEqualTo(1);

            log = afterPowerCut(node);

            assertThat(log.topicId()).as("seed %d", seed).isEqualTo(ID);
            assertThat(log.logEndOffset()).as("seed %d", seed).isEqualTo(1);
        }
    }

    @ParameterizedTest
    @EnumSource
    void unflushedNewLogDoesNotPreventStartup(MetadataOrder order) {
        for (long seed = 1; seed <= 100; seed++) {
            SimulatedNode node = node(seed, order, CONFIG);
            append(create(node), 0, (int) (seed % 3));

            node.disk.cutPower();
            PartitionLog found = node.boot();

            if (found != null && !found.topicId().equals(ID)) {
                assertThat(found.topicId()).as("seed %d", seed).isEqualTo(Uuid.ZERO);
                assertThat(node.directories.markStray(SimulatedNode.ORDERS)).isTrue();
            }
            PartitionLog log = create(node);
            append(log, 1, 2);
            log.maintenance().flush();
            long end = log.logEndOffset();
            log = afterPowerCut(node);
            assertThat(log.topicId()).as("seed %d", seed).isEqualTo(ID);
            assertThat(log.logEndOffset()).as("seed %d", seed).isEqualTo(end);
        }
    }

    /// The second power loss occurs before a log without a topic ID could be marked as stray.
    @ParameterizedTest
    @EnumSource
    void unflushedNewLogIsUnchangedBySecondPowerLoss(MetadataOrder order) {
        for (long seed = 1; seed <= 100; seed++) {
            SimulatedNode node = node(seed, order, CONFIG);
            append(create(node), 0, 3);
            node.disk.cutPower();
            PartitionLog found = node.boot();
            node.disk.cutPower();
            PartitionLog again = node.boot();

            assertThat(again == null).as("seed %d", seed).isEqualTo(found == null);
            if (found != null && again != null) {
                assertThat(again.topicId()).as("seed %d", seed).isEqualTo(found.topicId());
                assertThat(again.logEndOffset()).isEqualTo(found.logEndOffset());
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void fullyTruncatedLogKeepsTopicIdAndStartOffset(MetadataOrder order) {
        for (long seed = 1; seed <= 50; seed++) {
            SimulatedNode node = node(seed, order, CONFIG);
            PartitionLog log = create(node);
            log.truncateFullyAndStartAt(40);

            log = afterPowerCut(node);

            assertThat(log.topicId()).as("seed %d", seed).isEqualTo(ID);
            assertThat(log.logStartOffset()).as("seed %d", seed).isEqualTo(40);
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12})
    void truncatedRecordsDoNotReappearAfterNewerOnes(long seed) throws IOException {
        SimulatedNode node = node(seed);
        PartitionLog log = create(node);
        append(log, 0, 12);
        log.maintenance().flush();
        log.truncateTo(5);
        append(log, 1, 1);

        log = afterPowerCut(node);

        assertThat(log.logEndOffset()).isBetween(5L, 6L);
        assertThat(TestNode.values(log)).noneMatch(value -> value.contains("5 of epoch 0"));
        assertThat(log.endOffsetForEpoch(0)).extracting(end -> end.endOffset()).isEqualTo(5L);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12})
    void truncationLeavesNoGapBeforeItsOffset(long seed) throws IOException {
        SimulatedNode node = node(seed);
        PartitionLog log = create(node);
        append(log, 0, 12);
        log.roll();
        append(log, 0, 1);
        // The flushes scheduled by the rolls have not run yet.
        log.truncateTo(12);

        log = afterPowerCut(node);

        assertThat(log.logEndOffset()).isEqualTo(12);
        assertThat(TestNode.values(log)).hasSize(12);
    }

    /// A mirror has gaps without being compacted, which must not hide one that is a loss.
    @ParameterizedTest
    @CsvSource({"5, false", "5, true", "4294967296, false", "4294967296, true"})
    void copiedGapDoesNotHideLostRecords(long gap, boolean restarts) throws IOException {
        for (long seed = 1; seed <= 20; seed++) {
            SimulatedNode node = node(seed);
            PartitionLog log = create(node);
            List<String> values = new ArrayList<>();
            for (int i = 0; i < 12; i++) {
                values.add("value" + i);
                ByteBuf bytes = Unpooled.buffer();
                try (var batch = new RecordBatchBuilder(bytes, Codec.NONE)) {
                    batch.baseOffset(i == 0 ? 0 : gap + i).leaderEpoch(0);
                    batch.append(SimClock.WALL_START_MS, null, values.getLast().getBytes(UTF_8));
                    batch.finish();
                }
                log.appendAsFollower(bytes);
                if (restarts && i == 1) {
                    log.maintenance().flush();
                    log = afterPowerCut(node);
                }
            }

            List<String> kept = TestNode.values(afterPowerCut(node));

            assertThat(kept).as("seed " + seed).isEqualTo(values.subList(0, kept.size()));
        }
    }

    /// Cleaning empties the first segment. When the log is opened, its topic is not yet known to be
    /// compacted, and its recovery point was never checkpointed.
    @Test
    void compactionGapsAreNotTreatedAsDataLoss() throws IOException {
        SimulatedNode node = node(1);
        PartitionLog log =
                node.directories.create(
                        SimulatedNode.ORDERS,
                        ID,
                        CleanedLog.COMPACT.with(
                                CleanedLog.COMPACT.segments().withSegmentBytes(300)));
        for (int i = 0; i < 5; i++) {
            CleanedLog.append(
                    log, batch().at(SimClock.WALL_START_MS).pairs("a=" + "x".repeat(200) + i));
        }
        Map<String, String> table = CleanedLog.table(log);
        LogCleaner cleaner = node.directories.cleaner();
        cleaner.start(new CleanerLimits(true, 0, 1 << 20, 0.9, 1 << 16, Double.MAX_VALUE, 15_000));
        assertThat(cleaner.cleanOne()).isTrue();
        assertThat(CleanedLog.pairs(log)).hasSize(2);
        log.maintenance().flush();

        log = afterPowerCut(node);

        assertThat(log.logEndOffset()).isEqualTo(5);
        assertThat(CleanedLog.table(log)).isEqualTo(table);
    }

    @Test
    void flushScheduledBeforeTruncationDoesNotPassLogEnd() {
        SimulatedNode node = node(1);
        PartitionLog log = create(node);
        append(log, 0, 12);
        // The rolls have scheduled flushes that are waiting for a worker.
        log.truncateTo(2);
        append(log, 1, 1);
        node.tasks.runDue();
        assertThat(log.recoveryPoint()).isLessThanOrEqualTo(log.logEndOffset());
    }

    @Test
    void flushKeepsFailingAfterFailedFlush() {
        SimulatedNode node = node(1);
        PartitionLog log = create(node);
        append(log, 0, 2);
        node.disk.fail(
                DiskCall.FORCE,
                path -> path.toString().endsWith(".log"),
                1,
                DiskError.INPUT_OUTPUT);
        assertThatThrownBy(log.maintenance()::flush).isInstanceOf(LogFailureException.class);
        // A second fsync would succeed, although the data was not written.
        assertThatThrownBy(log.maintenance()::flush).isInstanceOf(LogFailureException.class);
        assertThat(log.recoveryPoint()).isZero();
    }

    /// Creates a log with twelve committed, flushed records, and writes its checkpoints.
    private static PartitionLog flushedAndCheckpointed(SimulatedNode node) {
        PartitionLog log = create(node);
        append(log, 0, 12);
        log.highWatermark(12);
        log.maintenance().flush();
        AllCheckpoints.of(node.directories).writeRecoveryPoints();
        AllCheckpoints.of(node.directories).writeHighWatermarks();
        return log;
    }

    @Test
    void recreatedLogInheritsNoCheckpoints() throws IOException {
        SimulatedNode node = node(1);
        flushedAndCheckpointed(node);
        node.directories.delete(SimulatedNode.ORDERS);

        append(create(node), 1, 9);

        for (OffsetCheckpoint kind : OffsetCheckpoint.values()) {
            assertThat(kind.read(node.disk.mount(), SimulatedNode.DIRECTORY))
                    .as("%s", kind)
                    .doesNotContainKey(SimulatedNode.ORDERS);
        }
    }

    @Test
    void truncationBelowLogStartOffsetLowersIt() {
        SimulatedNode node = node(1);
        PartitionLog log = create(node);
        append(log, 0, 12);
        log.highWatermark(12);
        log.deleteRecordsBefore(10);
        AllCheckpoints.of(node.directories).writeLogStarts();
        log.truncateFullyAndStartAt(4);
        append(log, 1, 3);
        log.maintenance().flush();

        log = afterPowerCut(node);

        assertThat(log.logStartOffset()).isEqualTo(4);
        assertThat(log.logEndOffset()).isEqualTo(7);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12})
    void deletingUnflushedRecordsLosesNoLaterRecords(long seed) {
        SimulatedNode node = node(seed);
        PartitionLog log = create(node);
        append(log, 0, 12);
        log.highWatermark(12);
        log.deleteRecordsBefore(10);
        log.maintenance().flush();
        AllCheckpoints.of(node.directories).writeRecoveryPoints();

        log = afterPowerCut(node);

        assertThat(log.logEndOffset()).isEqualTo(12);
    }

    @Test
    void truncationLowersCheckpointedRecoveryPoint() throws IOException {
        SimulatedNode node = node(1);
        PartitionLog log = create(node);
        append(log, 0, 12);
        log.maintenance().flush();
        AllCheckpoints.of(node.directories).writeRecoveryPoints();
        log.truncateTo(2);

        log = afterPowerCut(node);

        assertThat(log.logEndOffset()).isEqualTo(2);
        assertThat(OffsetCheckpoint.RECOVERY_POINT.read(node.disk.mount(), SimulatedNode.DIRECTORY))
                .containsEntry(SimulatedNode.ORDERS, 2L);
    }

    /// A follower truncates, appends, and crashes before any flush or checkpoint.
    @Test
    void recordsRewrittenAfterTruncationAreNotConsideredFlushed() {
        SimulatedNode node = node(1);
        PartitionLog log = flushedAndCheckpointed(node);
        log.truncateTo(2);
        append(log, 1, 5);

        node.disk.kill();
        log = Objects.requireNonNull(node.boot());

        assertThat(log.logEndOffset()).isEqualTo(7);
        assertThat(log.recoveryPoint()).isLessThanOrEqualTo(2);
        assertThat(log.highWatermark()).isLessThanOrEqualTo(2);
    }

    /// Without its leader epochs, a follower could not find where its log diverges from the
    /// leader's.
    @Test
    void recoversLatestEpochFromRecordsIfCheckpointIsLost() throws IOException {
        SimulatedNode node = node(1);
        PartitionLog log = create(node);
        append(log, 3, 12);
        node.directories.close(3);
        node.mount.delete(SimulatedNode.PARTITION.resolve("leader-epoch-checkpoint"));

        log = afterPowerCut(node);

        assertThat(log.latestEpoch()).isEqualTo(3);
    }

    @Test
    void recoversLostEpochsIfOnlyAnEmptySegmentNeedsRecovery() throws IOException {
        SimulatedNode node = node(1);
        PartitionLog log = create(node);
        append(log, 1, 12);
        append(log, 3, 12);
        log.roll();
        log.maintenance().flush();
        AllCheckpoints.of(node.directories).writeRecoveryPoints();
        var before = log.epochs().entries();
        node.mount.delete(SimulatedNode.PARTITION.resolve("leader-epoch-checkpoint"));
        node.mount.syncDirectory(SimulatedNode.PARTITION);

        log = afterPowerCut(node);

        assertThat(log.epochs().entries()).isEqualTo(before);
    }

    @Test
    void recoversEpochsOfRecordsWhoseDeletionWasNotCheckpointed() throws IOException {
        SimulatedNode node = node(1);
        PartitionLog log = create(node);
        append(log, 1, 12);
        append(log, 3, 12);
        log.roll();
        append(log, 3, 2);
        log.maintenance().flush();
        AllCheckpoints.of(node.directories).writeRecoveryPoints();
        var before = log.epochs().entries();
        log.highWatermark(log.logEndOffset());
        log.deleteRecordsBefore(log.logEndOffset() - 1);
        append(log, 3, 1);
        log.maintenance().flush();

        log = afterPowerCut(node);

        assertThat(log.logStartOffset()).isZero();
        assertThat(log.epochs().entries()).isEqualTo(before);
    }

    /// Offset 2 was the only record of epoch 3, and is compacted away.
    @Test
    void keepsEpochWithoutRecordsIfTheLogStartsInsideABatch() throws IOException {
        SimulatedNode node = node(1);
        PartitionLog log = create(node);
        log.appendAsLeader(batch().ofSize(2, 10), 1, AppendOrigin.CLIENT);
        log.appendAsFollower(batch().offset(3).epoch(4).ofSize(1, 10));
        log.highWatermark(4);
        log.deleteRecordsBefore(1);
        AllCheckpoints.of(node.directories).writeLogStarts();
        log.maintenance().flush();
        var epochs = List.of(new EpochEntry(1, 1), new EpochEntry(3, 2), new EpochEntry(4, 3));
        EpochCheckpoint.write(node.mount, SimulatedNode.PARTITION, epochs);

        assertThat(afterPowerCut(node).epochs().entries()).isEqualTo(epochs);
    }
}
