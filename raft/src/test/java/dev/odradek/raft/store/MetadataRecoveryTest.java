package dev.odradek.raft.store;

import static dev.odradek.raft.store.DamagePolicy.REFUSE;
import static dev.odradek.raft.store.SimulatedStore.BATCH_BYTES;
import static dev.odradek.raft.store.SimulatedStore.DIRECTORY;
import static dev.odradek.raft.store.SimulatedStore.segment;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.log.checkpoint.EpochCheckpoint;
import dev.odradek.log.epoch.EpochEntry;
import dev.odradek.raft.record.OffsetAndEpoch;
import dev.odradek.sim.DiskCall;
import dev.odradek.wire.record.BatchLayout;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests startup with damage in or near a snapshot.
class MetadataRecoveryTest {
    @ParameterizedTest
    @CsvSource({
        "false, 1, FETCH",
        "false, 3, FETCH",
        "true, 1, REFUSE",
        "true, 2, REFUSE",
        "true, 3, ABSTAIN_AND_FETCH"
    })
    void controllerMayFetchLostRecordsOnlyIfTheOthersAreAMajority(
            boolean isController, int controllers, DamagePolicy expected) {
        assertThat(DamagePolicy.of(isController, controllers)).isEqualTo(expected);
    }

    /// Damage in the last batch before the snapshot hides nothing if the next batch is intact.
    @ParameterizedTest
    @ValueSource(longs = {8, 9, 11, 12})
    void damagedBatchIsToleratedExactlyIfTheSnapshotCoversIt(long snapshot) throws IOException {
        for (long damaged = 7; damaged < 12; damaged++) {
            var node = SimulatedStore.filled(3);
            node.snapshot(snapshot, 3);
            node.damageBatch(damaged);

            if (damaged < snapshot) {
                assertThat(node.restart(REFUSE).end().offset()).isEqualTo(12);
                assertThat(node.unsynced(".damaged")).isEmpty();
                node.store.close();
                assertThat(node.disk.openFiles()).isEmpty();
            } else {
                assertRefusesAndKeepsSegments(node);
            }
        }
    }

    @Test
    void refusesDamageThatHidesTheEndOfTheSnapshot() throws IOException {
        var node = SimulatedStore.filled(3);
        node.snapshot(10, 3);
        node.damageBatch(9);
        node.damageBatch(10);

        assertRefusesAndKeepsSegments(node);
    }

    @Test
    void refusesEpochThatWasDamagedToZeroDirectlyAfterTheSnapshot() throws IOException {
        var node = SimulatedStore.filled(1);
        node.snapshot(10, 1);
        node.store.close();
        node.disk.flipBit(segment(8), 8L * (2L * BATCH_BYTES + BatchLayout.LEADER_EPOCH_AT + 3));

        assertRefusesAndKeepsSegments(node);
    }

    private static void assertRefusesAndKeepsSegments(SimulatedStore node) {
        List<String> segments = node.namesEndingWith(".log");
        byte[] last = node.disk.peek(segment(8));

        assertThatThrownBy(() -> node.restart(REFUSE)).isInstanceOf(MetadataFileException.class);

        assertThat(node.namesEndingWith(".log")).isEqualTo(segments);
        assertThat(node.disk.peek(segment(8))).isEqualTo(last);
    }

    @Test
    void keepsUnflushedBatchOfAnEpochThatTheCheckpointLacks() throws IOException {
        var node = SimulatedStore.filled(3);
        node.append(4, 1);
        EpochCheckpoint.write(node.disk.mount(), DIRECTORY, List.of(new EpochEntry(3, 0)));

        assertThat(node.restart(REFUSE).end()).isEqualTo(new OffsetAndEpoch(13, 4));
    }

    @ParameterizedTest
    @CsvSource({
        "12, REFUSE, true, false",
        "12, ABSTAIN_AND_FETCH, true, false",
        "13, REFUSE, false, false",
        "13, ABSTAIN_AND_FETCH, true, true",
        "13, FETCH, true, false"
    })
    void damagedSnapshotIsALossOnlyIfItEndsAfterTheLog(
            long offset, DamagePolicy policy, boolean isSetAside, boolean isIncomplete)
            throws IOException {
        var node = SimulatedStore.filled(3);
        node.damage(node.snapshot(offset, 3));

        assertThat(node.restart(policy).isIncomplete()).isEqualTo(isIncomplete);

        assertThat(node.namesEndingWith(".damaged")).hasSize(isSetAside ? 1 : 0);
        assertThat(node.unsynced(".damaged")).isEmpty();
    }

    /// No other node could supply it again.
    @Test
    void damagedBootstrapSnapshotIsNeverSetAside() throws IOException {
        var node = SimulatedStore.filled(3);
        node.damage(node.snapshot(0, 0));

        assertThat(node.restart(DamagePolicy.FETCH).snapshots())
                .containsExactly(OffsetAndEpoch.ZERO);
    }

    /// Otherwise a power cut could leave the first segments without the later ones, or the epochs
    /// without their segments.
    @Test
    void logWithoutSnapshotIsSetAsideDurablyFromItsEnd() throws IOException {
        var node = SimulatedStore.filled(3);
        OffsetAndEpoch snapshot = node.snapshot(4, 3);
        node.store.deleteAllBefore(snapshot);
        node.store.close();
        node.disk.mount().delete(node.store.snapshotFiles().path(snapshot));
        var unsynced = new ArrayList<String>();
        node.disk.onCall((call, _) -> {
            if (call == DiskCall.RENAME || call == DiskCall.OPEN) {
                unsynced.addAll(node.unsynced(".damaged"));
            }
        });

        assertThat(node.restart(DamagePolicy.FETCH).end().offset()).isZero();

        assertThat(node.namesEndingWith(".damaged")).hasSize(2);
        assertThat(unsynced).isEmpty();
    }
}
