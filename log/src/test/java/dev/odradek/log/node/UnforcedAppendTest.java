package dev.odradek.log.node;

import static dev.odradek.log.Batches.batch;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.log.LogConfig;
import dev.odradek.log.LogFailureException;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.checkpoint.Mark;
import dev.odradek.log.checkpoint.Marks;
import dev.odradek.log.checkpoint.OffsetCheckpoint;
import dev.odradek.log.epoch.EpochEntry;
import dev.odradek.log.producer.AppendOrigin;
import dev.odradek.log.segment.SegmentConfig;
import dev.odradek.sim.DiskCall;
import dev.odradek.sim.MetadataOrder;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.codec.Uuid;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Checks that an append to a log that has been flushed and rolled once forces nothing, and that
/// recovery is still correct.
@SuppressWarnings("NullAway.Init") // each test calls start()
final class UnforcedAppendTest {
    private static final Set<DiskCall> FORCES =
            EnumSet.of(DiskCall.FORCE, DiskCall.SYNC_DIRECTORY, DiskCall.SYNC_FILE_SYSTEM);
    private static final long SEGMENT_MS = 1_000;
    private static final LogConfig CONFIG =
            LogConfig.defaults().with(new SegmentConfig(10_000, SEGMENT_MS, 0, 1_000, 100, true));

    private SimulatedNode node;
    private PartitionLog log;

    private void start(long seed, MetadataOrder order) {
        startWithoutMark(seed, order);
        try {
            new Marks(node.mount, SimulatedNode.PARTITION).replace(Mark.ROLLED, 0);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void startWithoutMark(long seed, MetadataOrder order) {
        node = new SimulatedNode(new SplittableRandom(seed), order, CONFIG);
        node.createDirectory();
        node.boot();
        log = node.directories.create(SimulatedNode.ORDERS, new Uuid(1, 2), CONFIG);
    }

    private void append(int epoch, long afterMs) {
        ByteBuf records =
                batch().at(SimClock.WALL_START_MS + afterMs)
                        .producer(7, 0, (int) log.logEndOffset())
                        .of("value");
        assertForcesNothing(() -> log.appendAsLeader(records, epoch, AppendOrigin.CLIENT));
    }

    private void assertForcesNothing(Runnable action) {
        assertThat(forcesOf(action)).isEmpty();
    }

    private List<String> forcesOf(Runnable action) {
        List<String> forced = new ArrayList<>();
        node.disk.onCall((call, path) -> {
            if (FORCES.contains(call)) {
                forced.add(call + " " + path);
            }
        });
        action.run();
        node.disk.onCall((_, _) -> {});
        return forced;
    }

    private long checkpoint() throws IOException {
        AllCheckpoints.of(node.directories).writeRecoveryPoints();
        return OffsetCheckpoint.RECOVERY_POINT
                .read(node.mount, SimulatedNode.DIRECTORY)
                .getOrDefault(SimulatedNode.ORDERS, -1L);
    }

    @Test
    void checkpointStaysInARolledSegmentUntilItsIndexesAreForced() throws IOException {
        start(1, MetadataOrder.JOURNALLED);
        append(0, 0);
        append(0, 1);
        log.maintenance().flush();
        assertThat(log.recoveryPoint()).isEqualTo(2);
        assertThat(checkpoint()).isEqualTo(1);

        append(1, 2 * SEGMENT_MS);
        assertThat(log.segmentCount()).isEqualTo(2);
        assertThat(checkpoint()).isEqualTo(1);

        node.tasks.runDue();
        assertThat(checkpoint()).isEqualTo(2);
    }

    @Test
    void cleanShutdownCheckpointsTheEndOffset() throws IOException {
        start(1, MetadataOrder.JOURNALLED);
        append(0, 0);
        node.directories.close(1);

        assertThat(OffsetCheckpoint.RECOVERY_POINT.read(node.mount, SimulatedNode.DIRECTORY))
                .containsEntry(SimulatedNode.ORDERS, 1L);
    }

    @ParameterizedTest
    @EnumSource
    void powerLossAfterRollKeepsTimestampsOfRolledSegment(MetadataOrder order) throws IOException {
        for (long seed = 1; seed <= 50; seed++) {
            start(seed, order);
            for (int i = 0; i < 6; i++) {
                append(0, i);
            }
            log.maintenance().flush();
            checkpoint();
            append(0, 2 * SEGMENT_MS);

            node.disk.cutPower();
            log = Objects.requireNonNull(node.boot());

            for (long offset = 0; offset < 6; offset++) {
                assertThat(log.offsetForTimestamp(SimClock.WALL_START_MS + offset))
                        .as("seed %d", seed)
                        .extracting(found -> found.offset())
                        .isEqualTo(offset);
            }
        }
    }

    @Test
    void powerLossDuringRetentionAfterRollKeepsFlushedEndOffset() {
        for (long seed = 1; seed <= 30; seed++) {
            start(seed, MetadataOrder.ANY);
            append(0, 0);
            log.highWatermark(1);
            log.maintenance().flush();
            log.roll();
            log.deleteRecordsBefore(1);
            node.disk.onCall((call, _) -> {
                if (call == DiskCall.SYNC_DIRECTORY && log.segmentCount() == 1) {
                    throw new IllegalStateException("power cut");
                }
            });
            assertThatThrownBy(log.maintenance()::applyRetention).hasMessage("power cut");
            node.disk.onCall((_, _) -> {});

            node.disk.cutPower();
            log = Objects.requireNonNull(node.boot());

            assertThat(log.logEndOffset()).as("seed %d", seed).isEqualTo(1);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void onlyTheFirstRollSyncsTheDirectory(boolean isFlushed) {
        startWithoutMark(1, MetadataOrder.ANY);
        append(0, 0);
        if (isFlushed) {
            log.maintenance().flush();
        }

        assertThat(forcesOf(log::roll))
                .containsExactly("SYNC_DIRECTORY " + SimulatedNode.PARTITION);
        append(0, 1);
        append(0, 4 * SEGMENT_MS);

        assertThat(log.segmentCount()).isEqualTo(3);
    }

    @Test
    void processCrashAfterRollsKeepsTheEpochsOfRolledSegments() {
        start(1, MetadataOrder.JOURNALLED);
        append(0, 0);
        log.maintenance().flush();
        for (int i = 1; i < 6; i++) {
            append(i, i / 2 * 2 * SEGMENT_MS);
        }
        List<EpochEntry> epochs = log.epochs().entries();
        assertThat(log.segmentCount()).isEqualTo(3);

        node.disk.kill();
        log = Objects.requireNonNull(node.boot());

        assertThat(log.epochs().entries()).hasSize(6).isEqualTo(epochs);
    }

    private void failAfterCompleteBatch() {
        start(1, MetadataOrder.JOURNALLED);
        append(0, 0);
        ByteBuf two = Unpooled.wrappedBuffer(batch().of("a"), batch().of("b"));
        node.disk.capacityBytes(node.disk.usedBytes() + two.readableBytes() - 1);
        assertForcesNothing(() ->
                assertThatThrownBy(() -> log.appendAsLeader(two, 0, AppendOrigin.COORDINATOR))
                        .isInstanceOf(LogFailureException.class));
        node.disk.capacityBytes(Long.MAX_VALUE);
    }

    @Test
    void nextProcessDurablyRemovesCompleteBatchOfFailedWrite() {
        failAfterCompleteBatch();
        node.disk.kill();

        assertThat(forcesOf(node::boot))
                .contains("FORCE " + SimulatedNode.PARTITION.resolve("00000000000000000000.log"));
    }

    @Test
    void rejectsAppendsUntilCompleteBatchOfFailedWriteIsDurablyRemoved() throws IOException {
        failAfterCompleteBatch();
        // Time passes, but the workers of the node do not run.
        new SimTasks(node.clock, new SplittableRandom(1)).runForMs(100);

        assertThatThrownBy(() -> append(0, 1)).hasMessageContaining("a failed write is undone");

        node.disk.onCall((_, _) -> {});
        node.tasks.runForMs(100);
        append(0, 1);
        assertThat(TestNode.values(log)).containsExactly("value", "value");
    }

    @Test
    void recoveryDropsTruncatedEpochThatStartsInsideTheLastBatch() {
        start(1, MetadataOrder.JOURNALLED);
        append(0, 0);
        append(0, 0);
        append(1, 0);
        log.maintenance().flush();
        log.truncateTo(1);
        log.appendAsLeader(batch().at(SimClock.WALL_START_MS).of("a", "b"), 0, AppendOrigin.CLIENT);

        node.disk.kill();
        log = Objects.requireNonNull(node.boot());

        assertThat(log.epochs().entries()).containsExactly(new EpochEntry(0, 0));
    }
}
