package dev.odradek.log.node;

import static dev.odradek.log.Batches.batch;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.DiskFile;
import dev.odradek.log.LogConfig;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.epoch.EpochEntry;
import dev.odradek.log.producer.AppendOrigin;
import dev.odradek.log.segment.SegmentFiles;
import dev.odradek.sim.MetadataOrder;
import dev.odradek.sim.SimClock;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.record.BatchLayout;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.SplittableRandom;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Recovers a segment of equal, flushed batches, whose first four offsets are deleted. The leader
/// epoch checkpoint therefore starts after the segment does.
final class EpochRecoveryTest {
    private static final int[] EPOCHS = {0, 0, 0, 0, 0, 0, 3, 3, 5};
    private static final Path SEGMENT =
            SegmentFiles.path(SimulatedNode.PARTITION, 0, SegmentFiles.Kind.LOG);

    private final SimulatedNode node =
            new SimulatedNode(
                    new SplittableRandom(1), MetadataOrder.JOURNALLED, LogConfig.defaults());
    private long batchBytes;

    @BeforeEach
    void writeAndLosePower() throws IOException {
        node.createDirectory();
        node.boot();
        PartitionLog log =
                node.directories.create(SimulatedNode.ORDERS, new Uuid(1, 2), LogConfig.defaults());
        for (int epoch : EPOCHS) {
            log.appendAsLeader(
                    batch().at(SimClock.WALL_START_MS).of("value"), epoch, AppendOrigin.CLIENT);
        }
        log.highWatermark(EPOCHS.length);
        log.deleteRecordsBefore(4);
        log.maintenance().flush();
        AllCheckpoints.of(node.directories).writeRecoveryPoints();
        batchBytes = node.mount.sizeBytes(SEGMENT) / EPOCHS.length;
        node.disk.cutPower();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 4, 5, 6, 7})
    void damagedBatchTakesNoLaterRecordsOrEpochsWithIt(int offset) throws IOException {
        node.disk.flipBit(SEGMENT, 8 * ((offset + 1) * batchBytes - 2));

        PartitionLog log = requireNonNull(node.boot());

        assertThat(log.logEndOffset()).isEqualTo(EPOCHS.length);
        assertHasItsEpochs(log);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 4, 5, 6, 7})
    void damagedEpochDoesNotReplaceTheCheckpoint(int offset) throws IOException {
        node.disk.flipBit(SEGMENT, 8 * (offset * batchBytes + BatchLayout.LEADER_EPOCH_AT + 1));

        assertHasItsEpochs(requireNonNull(node.boot()));
    }

    /// The sector with the next batch's offset, length and epoch was not written, but the one with
    /// its magic byte was. That header reads as offset 0 in epoch 0.
    @Test
    void tornHeaderDoesNotContradictTheLastFlushedEpoch() throws IOException {
        Disk disk = node.disk.mount();
        disk.delete(SimulatedNode.PARTITION.resolve("leader-epoch-checkpoint"));
        try (DiskFile file = disk.open(SEGMENT, Disk.Access.UPDATE)) {
            file.write(ByteBuffer.allocate(BatchLayout.MAGIC_AT), 7 * batchBytes);
        }

        PartitionLog log = requireNonNull(node.boot());

        assertThat(log.logEndOffset()).isEqualTo(7);
        assertThat(log.latestEpoch()).isEqualTo(3);
    }

    private static void assertHasItsEpochs(PartitionLog log) {
        assertThat(log.epochs().truncateFromStart(4).entries())
                .containsExactly(new EpochEntry(0, 4), new EpochEntry(3, 6), new EpochEntry(5, 8));
    }
}
