package dev.odradek.log.node;

import static dev.odradek.log.Batches.batch;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.base.disk.Disk;
import dev.odradek.log.LogConfig;
import dev.odradek.log.LogFailureException;
import dev.odradek.log.LogSlice;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.ReadBound;
import dev.odradek.log.index.OffsetIndex;
import dev.odradek.log.index.TimeIndex;
import dev.odradek.log.producer.AppendOrigin;
import dev.odradek.log.segment.SegmentConfig;
import dev.odradek.sim.DiskCall;
import dev.odradek.sim.DiskError;
import dev.odradek.sim.MetadataOrder;
import dev.odradek.sim.NodeCrashed;
import dev.odradek.sim.SimClock;
import dev.odradek.wire.codec.Uuid;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests indexes with more entries than are kept on the heap. Every batch except the first has an
/// entry.
@SuppressWarnings("NullAway.Init") // each test calls start()
final class LargeIndexTest {
    private static final LogConfig CONFIG =
            LogConfig.defaults().with(SegmentConfig.DEFAULTS.withIndexIntervalBytes(0));
    private static final Path OFFSETS =
            SimulatedNode.PARTITION.resolve("00000000000000000000.index");
    private static final Path TIMES =
            SimulatedNode.PARTITION.resolve("00000000000000000000.timeindex");
    private static final int BATCH_BYTES = batch().of("value").readableBytes();

    private SimulatedNode node;
    private PartitionLog log;

    private void start(long seed, MetadataOrder order, int batches) {
        node = new SimulatedNode(new SplittableRandom(seed), order, CONFIG);
        node.createDirectory();
        node.boot();
        log = node.directories.create(SimulatedNode.ORDERS, new Uuid(1, 2), CONFIG);
        append(batches);
    }

    private void append(int batches) {
        for (int i = 0; i < batches; i++) {
            long timestampMs = SimClock.WALL_START_MS + log.logEndOffset();
            log.appendAsLeader(batch().at(timestampMs).of("value"), 0, AppendOrigin.CLIENT);
        }
    }

    private void boot() {
        log = Objects.requireNonNull(node.boot());
    }

    private void read(long offset) {
        var slice = (LogSlice) log.read(offset, Integer.MAX_VALUE, ReadBound.LOG_END, true);
        assertThat(slice.sizeBytes()).isEqualTo((log.logEndOffset() - offset) * BATCH_BYTES);
        slice.release();
    }

    private void assertFindsEveryTime() {
        for (long offset = 0; offset < log.logEndOffset(); offset++) {
            var found = log.offsetForTimestamp(SimClock.WALL_START_MS + offset);
            assertThat(found == null ? -1 : found.offset()).isEqualTo(offset);
        }
    }

    private List<DiskCall> indexCalls(Runnable action) {
        List<DiskCall> calls = new ArrayList<>();
        node.disk.onCall((call, path) -> {
            if (path.toString().endsWith("index")) {
                calls.add(call);
            }
        });
        action.run();
        node.disk.onCall((_, _) -> {});
        return calls;
    }

    @Test
    void writesOnlyFullBlocksAndNeverForcesThem() throws IOException {
        start(1, MetadataOrder.JOURNALLED, 0);
        assertThat(indexCalls(() -> append(64))).isEmpty();

        List<DiskCall> calls =
                indexCalls(() -> {
                    append(600);
                    log.maintenance().flush();
                });

        assertThat(calls).doesNotContain(DiskCall.FORCE, DiskCall.READ);
        assertThat(calls).filteredOn(DiskCall.WRITE::equals).hasSize(2 * 10);
        assertThat(node.mount.sizeBytes(OFFSETS)).isEqualTo(640 * OffsetIndex.ENTRY_BYTES);
        assertThat(node.mount.sizeBytes(TIMES)).isEqualTo(640 * TimeIndex.ENTRY_BYTES);
        assertFindsEveryTime();
    }

    @Test
    void readsNearTheEndDoNotTouchTheIndexFile() {
        start(1, MetadataOrder.JOURNALLED, 3_000);
        node.directories.close(1);
        node.disk.kill();
        boot();

        assertThat(indexCalls(() -> append(1))).containsExactly(DiskCall.OPEN, DiskCall.READ);
        for (int i = 0; i < 100; i++) {
            append(1);
            assertThat(indexCalls(() -> read(log.logEndOffset() - 30))).isEmpty();
        }
        assertThat(indexCalls(() -> read(1_000))).containsExactly(DiskCall.READ, DiskCall.READ);
    }

    @Test
    void startupAfterCleanShutdownOpensNoIndexAfterSegmentDeletion() {
        start(1, MetadataOrder.JOURNALLED, 0);
        for (int i = 0; i < 3; i++) {
            append(100);
            log.roll();
        }
        log.highWatermark(300);
        log.deleteRecordsBefore(100);
        assertThat(log.maintenance().applyRetention()).isEqualTo(1);
        node.tasks.runForMs(CONFIG.retention().fileDeleteDelayMs() + 1);
        node.directories.close(1);
        node.disk.kill();

        assertThat(indexCalls(this::boot)).containsOnly(DiskCall.LOOK);
        assertThat(log.logStartOffset()).isEqualTo(100);
    }

    @Test
    void fullDiskDuringIndexWriteDoesNotFailAppend() throws IOException {
        start(1, MetadataOrder.JOURNALLED, 64);
        node.disk.fail(DiskCall.WRITE, OFFSETS::equals, 1, DiskError.NO_SPACE);

        append(1);
        assertFindsEveryTime();
        append(1);

        assertThat(log.failure()).isNull();
        assertThat(node.mount.sizeBytes(OFFSETS)).isEqualTo(65 * OffsetIndex.ENTRY_BYTES);
        assertFindsEveryTime();
    }

    @Test
    void failedIndexWriteFailsTheDirectory() {
        start(1, MetadataOrder.JOURNALLED, 64);
        node.disk.fail(DiskCall.WRITE, TIMES::equals, 1, DiskError.INPUT_OUTPUT);

        assertThatThrownBy(() -> append(1)).isInstanceOf(LogFailureException.class);

        assertThat(log.failure()).contains("writing the indexes of");
    }

    @Test
    void recoversOnAFullDisk() {
        start(1, MetadataOrder.JOURNALLED, 200);
        node.disk.kill();
        node.disk.fail(DiskCall.WRITE, OFFSETS::equals, 1, DiskError.NO_SPACE);

        boot();

        assertThat(log.logEndOffset()).isEqualTo(200);
        assertFindsEveryTime();
    }

    @ParameterizedTest
    @EnumSource
    void survivesTruncationsAndCrashes(MetadataOrder order) {
        for (long seed = 1; seed <= 10; seed++) {
            var random = new SplittableRandom(seed);
            start(seed, order, 1);
            log.maintenance().flush();
            for (int step = 0; step < 10; step++) {
                append(random.nextInt(200));
                switch (random.nextInt(5)) {
                    case 0 -> log.truncateTo(1 + random.nextLong(log.logEndOffset()));
                    case 1 -> log.roll();
                    case 2 -> {
                        log.maintenance().flush();
                        AllCheckpoints.of(node.directories).writeRecoveryPoints();
                    }
                    case 3 -> {
                        node.disk.kill();
                        boot();
                    }
                    default -> {
                        node.disk.cutPower();
                        boot();
                    }
                }
            }
            assertFindsEveryTime();
        }
    }

    /// An incomplete index of a sealed segment would look valid at the next startup.
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void crashDuringTheRebuildOfPreallocatedIndexesLeavesNoPartialIndex(boolean cutsPower)
            throws IOException {
        boolean crashed = true;
        for (int call = 1; crashed; call += 2) {
            start(call, MetadataOrder.ANY, 150);
            log.roll();
            append(1);
            node.directories.close(1);
            for (Path index : List.of(OFFSETS, TIMES)) {
                try (var file = node.mount.open(index, Disk.Access.UPDATE)) {
                    file.write(ByteBuffer.allocate(2_400), file.sizeBytes());
                    file.force(true);
                }
            }
            node.disk.kill();
            node.disk.crashIn(call);
            try {
                boot();
                crashed = false;
            } catch (NodeCrashed e) {
                assertThat(node.disk.isCrashed()).isTrue();
            }
            node.disk.cancelCrash();
            if (cutsPower) {
                node.disk.cutPower();
            } else {
                node.disk.kill();
            }

            boot();

            assertThat(node.mount.sizeBytes(OFFSETS)).isEqualTo(149 * OffsetIndex.ENTRY_BYTES);
            assertThat(node.mount.sizeBytes(TIMES)).isEqualTo(149 * TimeIndex.ENTRY_BYTES);
        }
    }
}
