package dev.odradek.raft.store;

import static dev.odradek.raft.store.DamagePolicy.REFUSE;
import static dev.odradek.raft.store.SimulatedStore.BATCH_BYTES;
import static dev.odradek.raft.store.SimulatedStore.config;
import static dev.odradek.raft.store.SimulatedStore.segment;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.raft.core.QuorumEndpoint;
import dev.odradek.raft.core.VoterHistory;
import dev.odradek.raft.core.VoterNode;
import dev.odradek.raft.core.VoterSet;
import dev.odradek.raft.record.MalformedRecordException;
import dev.odradek.raft.record.OffsetAndEpoch;
import dev.odradek.raft.record.RecordSerde;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.sim.DiskCall;
import dev.odradek.wire.compress.Codec;
import dev.odradek.wire.record.RecordBatchBuilder;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests how snapshots and retention affect a log with the offsets 0 to 11 in epoch 3.
class MetadataStoreTest {
    private final SimulatedStore node;

    MetadataStoreTest() throws IOException {
        node = SimulatedStore.filled(3);
    }

    @ParameterizedTest
    @CsvSource({"12, 3, 0, 12", "13, 3, 13, 13", "9, 4, 9, 9", "20, 4, 20, 20"})
    void startupReplacesLogThatIsBehindTheLatestSnapshot(
            long offset, int epoch, long start, long end) throws IOException {
        OffsetAndEpoch older = node.snapshot(4, 3);
        OffsetAndEpoch latest = node.snapshot(offset, epoch);

        MetadataStore store = node.restart(REFUSE);

        assertThat(store.startOffset()).isEqualTo(start);
        assertThat(store.end()).isEqualTo(new OffsetAndEpoch(end, epoch));
        assertThat(store.earliestSnapshot()).isEqualTo(start == 0 ? older : latest);
        assertThat(node.namesEndingWith(".checkpoint")).hasSameSizeAs(store.snapshots());
    }

    @Test
    void deletedEpochEndsAtTheSnapshotThatCoversIt() throws IOException {
        node.append(6, 2);
        OffsetAndEpoch snapshot = node.snapshot(12, 3);
        node.store.deleteAllBefore(snapshot);

        assertThat(node.store.endOfEpoch(5)).isEqualTo(snapshot);
        assertThat(node.store.endOfEpoch(6)).isEqualTo(new OffsetAndEpoch(14, 6));
    }

    @Test
    void snapshotMayEndAtTheLogStartButNotBefore() throws IOException {
        var empty = new SimulatedStore();
        assertThat(empty.store.mayWriteSnapshot(OffsetAndEpoch.ZERO, 0)).isTrue();
        empty.snapshot(0, 0);
        assertThat(empty.store.snapshots()).containsExactly(OffsetAndEpoch.ZERO);

        node.store.deleteAllBefore(node.snapshot(8, 3));
        assertThat(node.store.mayWriteSnapshot(new OffsetAndEpoch(7, 3), 12)).isFalse();
        node.snapshot(7, 3);
        assertThat(node.namesEndingWith(".checkpoint")).hasSize(1);
    }

    /// The snapshots at the offsets 4, 8 and 12 are 16, 12 and 8 seconds old.
    @ParameterizedTest
    @CsvSource({"-1, 0", "16000, 0", "15999, 8", "12000, 8", "11999, 12", "0, 12"})
    void retentionByAgeKeepsTheLatestSnapshot(long retentionMs, long start) throws IOException {
        snapshotEverySegment();

        assertThat(node.store.clean(-1, retentionMs, 20_000)).isEqualTo(start > 0);

        assertThat(node.store.startOffset()).isEqualTo(start);
        assertThat(node.disk.openFiles())
                .noneMatch(file -> file.toString().endsWith(".checkpoint"));
    }

    @Test
    void retentionBySizeCountsTheLogAndAllSnapshots() throws IOException {
        snapshotEverySegment();
        long totalBytes = 12L * BATCH_BYTES;
        for (OffsetAndEpoch id : node.store.snapshots()) {
            totalBytes += node.disk.mount().sizeBytes(node.store.snapshotFiles().path(id));
        }

        assertThat(node.store.clean(totalBytes, -1, 0)).isFalse();
        assertThat(node.store.clean(totalBytes - 1, -1, 0)).isTrue();
        assertThat(node.store.startOffset()).isEqualTo(8);
        assertThat(node.store.clean(0, -1, 0)).isTrue();
        assertThat(node.store.snapshots()).containsExactly(new OffsetAndEpoch(12, 3));
    }

    private void snapshotEverySegment() throws IOException {
        for (long offset = 4; offset <= 12; offset += 4) {
            node.snapshot(offset, 3);
        }
    }

    @Test
    void epochZeroSurvivesRestart() throws IOException {
        MetadataLog log = SimulatedStore.filled(0).restart(REFUSE).log();

        assertThat(log.latestEpoch()).isZero();
        assertThat(log.endOffset()).isEqualTo(12);
    }

    @Test
    void storedRecordsAreThoseOfTheLatestSnapshotAndTheLogAfterIt() throws IOException {
        appendData("a");
        assertThat(stored()).containsExactly(config("a"));

        node.snapshot(13, 3, config("snapshot"));
        appendData("b");

        assertThat(stored()).containsExactly(config("snapshot"), config("b"));
        assertThat(node.disk.openFiles())
                .noneMatch(file -> file.toString().endsWith(".checkpoint"));
    }

    @Test
    void bootstrapRecordsAreNotStoredRecordsUntilTheyAreAppended() throws IOException {
        node.snapshot(0, 0, config("bootstrap"));

        assertThat(stored()).isEmpty();
    }

    @Test
    void readsEachSegmentAsAWhole() throws IOException {
        var reads = new ArrayList<DiskCall>();
        node.disk.onCall((call, _) -> reads.add(call));

        assertThat(stored()).isEmpty();

        assertThat(reads).filteredOn(DiskCall.READ::equals).hasSizeLessThan(12);
    }

    @Test
    void reportsDamageThatAppearedAfterStartup() throws IOException {
        node.damageBatch(5);

        assertThatThrownBy(this::stored)
                .hasMessageContaining("corrupt at offset 5")
                .hasCauseInstanceOf(MalformedRecordException.class);
    }

    @Test
    void votersBeforeTheSnapshotCountOnlyIfThatPartOfTheLogIsIntact() throws IOException {
        var voters =
                new VoterSet(
                        List.of(
                                VoterNode.ofStatic(
                                        1, new QuorumEndpoint("CONTROLLER", "node1", 9093))));
        var other = new SimulatedStore();
        ByteBuf batch = Unpooled.buffer();
        BatchCodec.writeControl(batch, 0, 3, 1_000, List.of(new QuorumRecord.Voters(voters)));
        other.store.log().append(batch);
        other.store.log().roll();
        other.append(3, 1);
        other.snapshot(2, 3);
        assertThat(readVoters(other)).isEqualTo(voters);

        other.disk.flipBit(segment(1), 8 * 30);

        assertThat(readVoters(other)).isEqualTo(VoterSet.EMPTY);
        assertThat(other.disk.openFiles())
                .noneMatch(file -> file.toString().endsWith(".checkpoint"));
    }

    private static VoterSet readVoters(SimulatedStore node) throws IOException {
        var history = new VoterHistory(VoterSet.EMPTY);
        new VoterHistoryReader(node.store, history).readAll();
        return history.last();
    }

    private void appendData(String name) throws IOException {
        ByteBuf value = Unpooled.buffer();
        RecordSerde.write(config(name), value);
        ByteBuf bytes = Unpooled.buffer();
        try (var batch = new RecordBatchBuilder(bytes, Codec.NONE)) {
            batch.baseOffset(node.store.end().offset()).leaderEpoch(3);
            batch.append(1_000, null, value);
            batch.finish();
        }
        node.store.log().append(bytes);
    }

    private List<VersionedRecord> stored() throws IOException {
        var records = new ArrayList<VersionedRecord>();
        StoredRecords.forEach(node.store, RecordSerde.Filter.ALL, records::add);
        return records;
    }
}
