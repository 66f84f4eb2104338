package dev.odradek.log.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.base.disk.Disk;
import dev.odradek.log.epoch.EpochEntry;
import dev.odradek.log.remote.RemotePartitionId;
import dev.odradek.sim.DiskCall;
import dev.odradek.sim.DiskError;
import dev.odradek.sim.MetadataOrder;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimDisk;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests overwriting, limits and disk faults for the small files of a log directory.
final class SmallStateFilesTest {
    private static final Path DIRECTORY = Path.of("/");
    private static final Path START_COPY = Path.of("/.odradek-log-starts");
    private static final Path TOPIC_ID_FILE = DIRECTORY.resolve(PartitionMetadata.FILE_NAME);
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final Uuid ID = new Uuid(1, 2);

    private final SimDisk device =
            new SimDisk(new SplittableRandom(1), new SimClock(), MetadataOrder.ANY);
    private final Disk disk = device.mount();

    private void writeStartAndCopy(long offset) throws IOException {
        OffsetCheckpoint.LOG_START.write(disk, DIRECTORY, Map.of(ORDERS, offset));
        LogStartCopy.write(disk, DIRECTORY, Map.of(ORDERS, offset));
    }

    @Test
    void logStartCopyReplacesALongerOne() throws IOException {
        writeStartAndCopy(1_000_000);
        writeStartAndCopy(7);

        assertThat(LogStartCopy.read(disk, DIRECTORY)).isEqualTo(Map.of(ORDERS, 7L));
    }

    @Test
    void logStartCopyIsVoidOnceTheCheckpointIsReplaced() throws IOException {
        writeStartAndCopy(7);

        OffsetCheckpoint.LOG_START.write(disk, DIRECTORY, Map.of(ORDERS, 8L));

        assertThat(LogStartCopy.read(disk, DIRECTORY)).isNull();
    }

    @Test
    void logStartCopyIsVoidWithAnyFlippedBit() throws IOException {
        writeStartAndCopy(7);

        for (long bit = 0; bit < disk.sizeBytes(START_COPY) * 8; bit++) {
            device.flipBit(START_COPY, bit);
            assertThat(LogStartCopy.read(disk, DIRECTORY)).as("bit %d", bit).isNull();
            device.flipBit(START_COPY, bit);
        }
    }

    @Test
    void checkpointThatEndsAfterItsCountIsCorrupt() {
        assertThatThrownBy(() -> EpochCheckpoint.decode("0\n3".getBytes(StandardCharsets.UTF_8)))
                .isInstanceOf(CorruptCheckpointException.class)
                .hasMessageContaining("expected 3 entries");
    }

    @Test
    void stagedEpochsApplyOnlyOnceCommitted() throws IOException {
        var epochs = List.of(new EpochEntry(3, 0));

        EpochCheckpoint.stage(disk, DIRECTORY, epochs);
        assertThat(EpochCheckpoint.read(disk, DIRECTORY)).isEmpty();

        EpochCheckpoint.commit(disk, DIRECTORY);
        assertThat(EpochCheckpoint.read(disk, DIRECTORY)).isEqualTo(epochs);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, Integer.MAX_VALUE})
    void metaPropertiesHoldEveryValidNodeId(int nodeId) throws IOException {
        var properties = MetaProperties.of("cluster", nodeId, ID);

        properties.write(disk, DIRECTORY);

        assertThat(MetaProperties.read(disk, DIRECTORY)).isEqualTo(properties);
    }

    @Test
    void brokerEpochReplacesALongerOne() throws IOException {
        for (long epoch : new long[] {Long.MIN_VALUE, Long.MAX_VALUE, 7}) {
            RegisteredEpoch.write(disk, DIRECTORY, epoch);

            assertThat(RegisteredEpoch.read(disk, DIRECTORY)).hasValue(epoch);
        }
    }

    @Test
    void processThatCannotIdentifyThePageCacheVoidsTheEarlierMark() throws IOException {
        PageCacheMark.allFlushed(disk, DIRECTORY);
        device.reportsIncarnation(false);

        PageCacheMark.write(disk, DIRECTORY);

        assertThat(PageCacheMark.mayHideFailedWrites(disk, DIRECTORY)).isTrue();
    }

    @Test
    void remoteDeletionsSurviveAPowerCut() throws IOException {
        var partitions = List.of(new RemotePartitionId(ID, ORDERS));

        RemoteDeletionsFile.write(disk, DIRECTORY, partitions);
        device.cutPower();

        assertThat(RemoteDeletionsFile.read(device.mount(), DIRECTORY)).isEqualTo(partitions);
    }

    @Test
    void reportsBothFailuresIfAPartialTopicIdCannotBeDeleted() {
        device.fail(DiskCall.WRITE, _ -> true, 1, DiskError.NO_SPACE);
        device.fail(DiskCall.DELETE, _ -> true, 1, DiskError.INPUT_OUTPUT);

        assertThatThrownBy(() -> PartitionMetadata.writeUnforced(disk, DIRECTORY, ID))
                .hasMessageContaining("No space")
                .hasSuppressedException(new IOException("Input/output error"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void topicIdIsRewrittenOnlyIfAFailedWriteMayBeHidden(boolean mayBeHidden) throws IOException {
        PartitionMetadata.writeUnforced(disk, DIRECTORY, ID);
        disk.syncDirectory(DIRECTORY);
        var calls = new ArrayList<DiskCall>();
        device.onCall((call, _) -> calls.add(call));

        PartitionMetadata.force(disk, DIRECTORY, mayBeHidden);

        assertThat(calls.contains(DiskCall.WRITE)).isEqualTo(mayBeHidden);
        assertThat(device.durable(TOPIC_ID_FILE)).isEqualTo(device.peek(TOPIC_ID_FILE));
    }
}
