package dev.odradek.raft.driver;

import static dev.odradek.raft.store.DamagePolicy.ABSTAIN_AND_FETCH;
import static dev.odradek.raft.store.DamagePolicy.FETCH;
import static dev.odradek.raft.store.DamagePolicy.REFUSE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.DiskFile;
import dev.odradek.log.checkpoint.EpochCheckpoint;
import dev.odradek.log.epoch.EpochEntry;
import dev.odradek.log.segment.SegmentFiles;
import dev.odradek.raft.record.OffsetAndEpoch;
import dev.odradek.raft.store.BatchCodec;
import dev.odradek.raft.store.DamagePolicy;
import dev.odradek.raft.store.MetadataFileException;
import dev.odradek.raft.store.MetadataStore;
import dev.odradek.raft.store.PartitionMetadataLog;
import dev.odradek.raft.store.QuorumRecord;
import dev.odradek.sim.MetadataOrder;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimDisk;
import dev.odradek.wire.record.BatchLayout;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Damages a metadata log with the flushed offsets 0 to 11, in segments of four batches.
@SuppressWarnings("NullAway.Init") // fill() opens the store
final class DamagedMetadataLogTest {
    private static final Path LOG_DIR = Path.of("/metadata");
    private static final Path DIRECTORY = LOG_DIR.resolve(PartitionMetadataLog.DIRECTORY_NAME);
    private static final int BATCH_BYTES = batch(0).readableBytes();

    private final SimClock clock = new SimClock();
    private final SimDisk disk =
            new SimDisk(new SplittableRandom(1), clock, MetadataOrder.JOURNALLED);
    private MetadataStore store;

    private static ByteBuf batch(long offset) {
        ByteBuf bytes = Unpooled.buffer();
        BatchCodec.writeControl(
                bytes, offset, 3, 1_000, List.of(new QuorumRecord.KraftVersion((short) 1)));
        return bytes;
    }

    private static Path segment(long baseOffset) {
        return SegmentFiles.path(DIRECTORY, baseOffset, SegmentFiles.Kind.LOG);
    }

    /// @return the log end offset
    private long open(DamagePolicy policy) throws IOException {
        disk.kill();
        store = TestQuorum.openStore(disk.mount(), clock, LOG_DIR, 4 * BATCH_BYTES, policy);
        return store.log().endOffset();
    }

    private void append(int batches) throws IOException {
        for (int i = 0; i < batches; i++) {
            store.log().append(batch(store.log().endOffset()));
        }
    }

    private void shorten(long baseOffset, int batches) throws IOException {
        try (DiskFile file = disk.mount().open(segment(baseOffset), Disk.Access.UPDATE)) {
            file.truncate((long) batches * BATCH_BYTES);
        }
    }

    private Path writeSnapshot(long offset) throws IOException {
        var id = new OffsetAndEpoch(offset, 3);
        try (var snapshot = store.snapshotFiles().create(id, 0, 0, "test", (short) 0, null)) {
            snapshot.finish();
        }
        store.onSnapshotWritten(id);
        return store.snapshotFiles().path(id);
    }

    private void assertControllerRefusesToStart() {
        assertThatThrownBy(() -> open(REFUSE)).isInstanceOf(MetadataFileException.class);
    }

    @BeforeEach
    void fill() throws IOException {
        open(REFUSE);
        append(12);
        store.log().flush();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void controllerRefusesAnyFlippedByteAndRemovesNothing(boolean cleanly) throws IOException {
        if (cleanly) {
            store.close();
        }
        for (Path file : List.of(segment(4), segment(8))) {
            for (long at = 2L * BATCH_BYTES; at < 4L * BATCH_BYTES; at++) {
                disk.flipBit(file, 8 * at + at % 8);
                assertControllerRefusesToStart();
                disk.flipBit(file, 8 * at + at % 8);
            }
        }
        assertThat(open(REFUSE)).isEqualTo(12);
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 4, 8})
    void controllerRefusesShortenedOrMissingSegment(long baseOffset) throws IOException {
        shorten(baseOffset, 3);
        assertControllerRefusesToStart();
        disk.mount().delete(segment(baseOffset));
        assertControllerRefusesToStart();
    }

    @Test
    void controllerRefusesDamageInDirectoryOfOtherRelease() throws IOException {
        disk.mount().delete(DIRECTORY.resolve(".odradek-flushed"));
        disk.flipBit(segment(8), 8 * 9);
        assertControllerRefusesToStart();
    }

    @Test
    void brokerTruncatesAndKeepsTheBytes() throws IOException {
        disk.flipBit(segment(4), 8 * 30);
        assertThat(open(FETCH)).isEqualTo(4);
        assertThat(disk.peekNames(DIRECTORY))
                .filteredOn(name -> name.endsWith(".damaged"))
                .hasSize(2);
    }

    @Test
    void recoversFromWriteTornOutOfOrderAfterTruncation() throws IOException {
        store.log().truncateTo(9);
        append(3);
        disk.flipBit(segment(8), 8L * (BATCH_BYTES + 30));
        assertThat(open(REFUSE)).isEqualTo(9);
    }

    @Test
    void acceptsTruncationByOtherRelease() throws IOException {
        store.close();
        shorten(8, 1);
        try (DiskFile file = disk.mount().open(segment(8), Disk.Access.UPDATE)) {
            file.write(batch(9).setInt(BatchLayout.LEADER_EPOCH_AT, 4).nioBuffer(), BATCH_BYTES);
        }
        EpochCheckpoint.write(
                disk.mount(), DIRECTORY, List.of(new EpochEntry(3, 0), new EpochEntry(4, 9)));
        assertThat(open(REFUSE)).isEqualTo(10);
    }

    @Test
    void startsWithoutDamagedSegmentThatSnapshotCovers() throws IOException {
        writeSnapshot(9);
        disk.flipBit(segment(4), 8 * 30);
        assertThat(open(REFUSE)).isEqualTo(12);
        assertThat(store.startOffset()).isEqualTo(8);
    }

    @ParameterizedTest
    @CsvSource({"10,8", "10,9", "12,9", "12,11", "7,5"})
    void startsIfSnapshotCoversTheDamageButNotItsSegment(long snapshot, long damaged)
            throws IOException {
        for (int at : List.of(7, 11, 15, 16, 30)) {
            disk.mount().deleteTree(DIRECTORY);
            fill();
            writeSnapshot(snapshot);
            disk.flipBit(segment(damaged / 4 * 4), 8 * (damaged % 4 * BATCH_BYTES + at));

            assertThat(open(REFUSE)).as("after damage at byte %d", at).isEqualTo(12);
            disk.cutPower();
            assertThat(open(REFUSE)).isEqualTo(12);
            assertThat(store.startOffset()).isEqualTo(snapshot);
        }
    }

    @Test
    void refusesFurtherDamageAfterTheSnapshot() throws IOException {
        writeSnapshot(10);
        disk.flipBit(segment(8), 8 * 30);
        disk.flipBit(segment(8), 8L * (2L * BATCH_BYTES + 30));

        assertControllerRefusesToStart();
    }

    @Test
    void voterStaysIncompleteAcrossPowerFailureUntilItHasCaughtUp() throws IOException {
        disk.flipBit(segment(4), 8 * 30);
        assertThat(open(ABSTAIN_AND_FETCH)).isEqualTo(4);
        disk.cutPower();

        open(ABSTAIN_AND_FETCH);
        assertThat(store.isIncomplete()).isTrue();

        store.markComplete();
        open(ABSTAIN_AND_FETCH);
        assertThat(store.isIncomplete()).isFalse();
    }

    @Test
    void soleVoterReplaysLogInsteadOfDamagedSnapshot() throws IOException {
        disk.flipBit(writeSnapshot(9), 8 * 30);

        assertThat(open(REFUSE)).isEqualTo(12);
        assertThat(store.latestSnapshot()).isNull();
        assertThat(store.isIncomplete()).isFalse();
    }

    @Test
    void voterStartsOverIfOnlyDamagedSnapshotPrecedesLog() throws IOException {
        Path snapshot = writeSnapshot(9);
        for (SegmentFiles.Kind kind : SegmentFiles.Kind.values()) {
            disk.mount().delete(SegmentFiles.path(DIRECTORY, 0, kind));
        }
        disk.flipBit(snapshot, 8 * 30);
        assertThat(open(REFUSE)).isEqualTo(12);
        assertThatThrownBy(() -> store.snapshotFiles().open(new OffsetAndEpoch(9, 3)))
                .isInstanceOf(MetadataFileException.class);

        assertThat(open(ABSTAIN_AND_FETCH)).isZero();
        assertThat(store.isIncomplete()).isTrue();
        assertThat(disk.peekNames(DIRECTORY))
                .filteredOn(name -> name.endsWith(".damaged"))
                .hasSize(3);
    }
}
