package dev.odradek.log.recover;

import static dev.odradek.log.PartitionImage.BATCH_BYTES;
import static dev.odradek.log.PartitionImage.DIRECTORY;
import static dev.odradek.log.PartitionImage.aborts;
import static dev.odradek.log.PartitionImage.atOffsets;
import static dev.odradek.log.PartitionImage.script;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.log.index.AbortedTransaction;
import dev.odradek.log.producer.ProducerEntry;
import dev.odradek.log.producer.ProducerSettings;
import dev.odradek.log.producer.ProducerStates;
import dev.odradek.log.recover.RecoveryRequest.Trust;
import dev.odradek.log.segment.ReplayMark;
import dev.odradek.log.segment.Segment;
import dev.odradek.sim.DiskCall;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Checks the producer state, the snapshots and the transaction indexes after a recovery.
final class RecoveredProducersTest {
    private final RecoveryFixture log;

    RecoveredProducersTest() throws IOException {
        log = new RecoveryFixture();
    }

    private static List<Long> ids(ProducerStates producers) {
        return producers.entries().stream().map(ProducerEntry::producerId).sorted().toList();
    }

    private ProducerStates emptyState() {
        return new ProducerStates(log.disk(), DIRECTORY, ProducerSettings.defaults());
    }

    private void writeTwoProducers() throws IOException {
        log.segment(0, script(0, "idempotent1"));
        log.segment(1, script(1, "idempotent2"));
    }

    @Test
    void cleanShutdownWithoutSnapshotsMeansThatThereAreNoProducers() throws IOException {
        writeTwoProducers();
        log.summarize();

        RecoveredLog recovered = log.recover();

        assertThat(recovered.scannedBytes()).isZero();
        assertThat(recovered.producers().endOffset()).isEqualTo(2);
        assertThat(log.names(".snapshot")).isEmpty();
    }

    @Test
    void replaysTheBatchesAfterTheLastSnapshot() throws IOException {
        writeTwoProducers();
        log.snapshot(1, script(0, "idempotent1"));

        RecoveredLog recovered = log.recover();

        assertThat(ids(recovered.producers())).containsExactly(1L, 2L);
        assertThat(recovered.scannedBytes()).isEqualTo(BATCH_BYTES);
    }

    @Test
    void replaysTheLogIfTheSnapshotsOfTheShutdownAreMissing() throws IOException {
        writeTwoProducers();
        log.snapshot(2, script(0, "idempotent1 idempotent2"));
        log.summarize();
        log.delete("2.snapshot");

        assertThat(ids(log.recover().producers())).containsExactly(1L, 2L);
    }

    @Test
    void replaysTheLogIfARebuildHasDeletedTheSnapshots() throws IOException {
        writeTwoProducers();
        log.snapshot(2, script(0, "idempotent1 idempotent2"));
        log.delete("0.index");

        assertThat(ids(log.recover().producers())).containsExactly(1L, 2L);
    }

    @Test
    void scanReplacesAllSnapshotsWithThoseAtSegmentBoundaries() throws IOException {
        log.segment(0, script(0, "idempotent1"));
        log.segment(5, script(5, "idempotent2"));
        log.snapshot(0, script(0, "idempotent9"));
        log.snapshot(7, script(0, "idempotent9"));
        log.trust = Trust.FLUSHED;

        assertThat(ids(log.recover().producers())).containsExactly(1L, 2L);
        assertThat(log.names(".snapshot")).containsExactly("5.snapshot", "6.snapshot");
    }

    @Test
    void deletesSnapshotsWithinSegments() throws IOException {
        log.segment(0, atOffsets("0 1"));
        log.snapshot(1);
        log.snapshot(2);

        log.recover();

        assertThat(log.names(".snapshot")).containsExactly("2.snapshot");
    }

    @Test
    void transactionBelowTheLogStartOffsetIsDecided() throws IOException {
        log.segment(0, script(0, "txn1 commit1 txn2 commit2"));
        log.trust = Trust.FLUSHED;
        log.start = LogStart.of(false, 2L, null);

        assertThat(log.recover().producers().firstUnstableOffset(0)).isEqualTo(2);
    }

    @ParameterizedTest
    @CsvSource({
        "plain plain! plain, true,  0.timeindex,",
        "plain plain! plain, false, 0.index,     PRODUCERS",
        "txn1 plain! plain,  true,  0.index,",
        "txn1 plain! plain,  true,  0.timeindex, TRANSACTIONS",
        "txn1 plain! plain,  false, 0.index,     TRANSACTIONS"
    })
    void damageIsMarkedForReplayUnlessTheSnapshotAndTheAbortsCoverIt(
            String batches, boolean hasSnapshot, String missingIndex, @Nullable ReplayMark mark)
            throws IOException {
        log.segment(0, script(0, batches));
        log.segment(3);
        log.delete(missingIndex);
        if (hasSnapshot) {
            log.snapshot(3, script(1, "idempotent7"));
        }

        RecoveredLog recovered = log.recover();

        assertThat(recovered.segments().getFirst().damage().isEmpty()).isFalse();
        assertThat(recovered.segments().getFirst().replayMark()).isEqualTo(mark);
        assertThat(ids(recovered.producers()).contains(7L)).isEqualTo(hasSnapshot);
        assertThat(log.recover().segments().getFirst().replayMark())
                .as("after the next startup")
                .isEqualTo(mark);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void rebuildKeepsTheAbortsThatDamageHides(boolean isClosed) throws IOException {
        log.segment(0, script(0, "txn1 abort1! plain txn2 abort2! plain"));
        log.abortIndex(0, "1:0-1/2 2:3-4/5");
        log.delete("0.index");
        log.recoveryPoint = 6;
        if (isClosed) {
            log.segment(6);
        }

        assertThat(log.recover().segments().getFirst().transactionIndex().entries())
                .isEqualTo(aborts("1:0-1/2 2:3-4/5"));
    }

    @ParameterizedTest
    @CsvSource({
        "idempotent1 idempotent2 plain!,    '[1, 2]'",
        "idempotent1 gap idempotent2 plain!, [1]",
        "idempotent1,                        [1]"
    })
    void replayIgnoresEverythingFromItsEndOffsetOn(String batches, String expected)
            throws IOException {
        log.segment(0, script(0, batches));
        List<Segment> segments = log.open(0);
        ProducerStates producers = emptyState();

        new ProducerReplay(producers).replayTo(segments, 2);

        assertThat(ids(producers)).hasToString(expected);
        assertThat(producers.endOffset()).isEqualTo(2);
        assertThat(segments.getFirst().isDamaged()).isFalse();
    }

    @Test
    void replayReadsOnlyTheSegmentsOfItsRange() throws IOException {
        writeTwoProducers();
        log.segment(2, atOffsets("2"));
        List<Segment> segments = log.open(0, 1, 2);
        ProducerStates producers = emptyState();
        producers.endOffset(1);

        assertThat(
                        log.calls(
                                DiskCall.READ,
                                () -> new ProducerReplay(producers).replayTo(segments, 2)))
                .containsOnly("1.log");
    }

    @Test
    void replayReportsAbortsAndDamage() throws IOException {
        log.segment(0, script(0, "txn1 txn2 plain! commit1 abort2"));
        List<Segment> segments = log.open(0);
        var aborted = new ArrayList<AbortedTransaction>();

        new ProducerReplay(emptyState(), aborted::add).replayTo(segments, 5);

        assertThat(aborted).isEqualTo(aborts("2:1-4/5"));
        assertThat(segments.getFirst().damage().suspicion()).contains("wrong checksum");
    }
}
