package dev.odradek.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.log.producer.VerificationStart;
import dev.odradek.log.segment.DamagedRange;
import dev.odradek.sim.DiskCall;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Repairs batches that recovery has skipped, and compares the producer state with that of a
/// replica without damage. See [LogScript] for the notation.
final class ProducerRepairTest {
    @AutoClose private final SimulatedLog orders = new SimulatedLog();
    @AutoClose private final SimulatedLog intact = new SimulatedLog();
    private final LogScript script = new LogScript(orders);
    private final LogScript intactScript = new LogScript(intact);

    private void append(String words) {
        script.append(words);
        intactScript.append(words);
    }

    private void damageAndReplay(String words) throws IOException {
        append(words);
        script.damage();
        script.replay();
    }

    private void repairFirstDamagedSegment() throws IOException {
        SegmentRepair repair = orders.log.repair().damaged().getFirst();
        assertThat(repair.inspect(() -> false)).isTrue();
        var patches = new ArrayList<Patch>();
        for (DamagedRange range : repair.ranges()) {
            patches.add(repair.newPatch(range));
            patches.getLast().add(intact.contentFrom(range.fromOffset()), range.untilOffset());
        }
        assertThat(repair.install(patches, () -> false)).isTrue();
        patches.forEach(Patch::close);
    }

    private void assertSameState() {
        assertThat(orders.log.isDamaged()).isFalse();
        assertThat(orders.log.activeProducers())
                .containsExactlyInAnyOrderElementsOf(intact.log.activeProducers());
        assertThat(orders.log.offsets()).isEqualTo(intact.log.offsets());
        assertThat(script.aborted()).isEqualTo(intactScript.aborted());
    }

    @ParameterizedTest
    @CsvSource({
        "t1 !c1 d,           d,                 1",
        "!t1 d,              d / d,             1",
        "t1 !a1 d,           / t2 a2 / t3 a3,   1",
        "t1 !c1 d / t2 a2,   / t3,              1",
        "t1 !c1 / t2 a2 / d, d,                 1",
        // These aborts were indexed with the first offset of the earlier transaction.
        "t1 !c1 d,           / t1 a1 / d,       2",
        "t1 !c1 d,           / t1 a1,           2",
        // This abort ended no known transaction, and was not indexed.
        "!t1 d,              / a1 / d,          2",
        // This abort was indexed as if no earlier transaction were open.
        "!t1 d,              / t2 a2 / a1,      3"
    })
    void restoresTheProducerStateDurably(String beforeCrash, String afterCrash, int repairs)
            throws IOException {
        damageAndReplay(beforeCrash);
        append(afterCrash);

        for (int i = 0; i < repairs; i++) {
            repairFirstDamagedSegment();
        }

        assertSameState();
        assertThat(orders.files.namesWith("replay")).isEmpty();
        orders.flushAndCheckpoint();
        orders.cutPowerAndRestart();
        assertSameState();
    }

    @Test
    void listenerFollowsEachStepThatLetsReadersAdvance() throws IOException {
        damageAndReplay("t1 !c1 d");
        PartitionLog log = orders.log;
        var seen = new ArrayList<String>();
        log.listeners()
                .onRepaired(() ->
                        seen.add(
                                "%d ranges, stable at %d, %s"
                                        .formatted(
                                                log.repair().unavailable().size(),
                                                log.lastStableOffset(),
                                                log.isDamaged() ? "damaged" : "intact")));

        repairFirstDamagedSegment();

        assertThat(seen)
                .containsExactly(
                        "1 ranges, stable at 0, damaged",
                        "0 ranges, stable at 0, damaged",
                        "0 ranges, stable at 3, damaged",
                        "0 ranges, stable at 3, intact");
    }

    @Test
    void includesTheAppendsDuringTheRepair() throws IOException {
        damageAndReplay("t1 !c1 d / d");
        orders.files.before(DiskCall.WRITE, "3.snapshot", () -> append("t2"));

        repairFirstDamagedSegment();

        assertSameState();
    }

    @Test
    void snapshotsAreDurableBeforeTheMarkIsRemoved() throws IOException {
        damageAndReplay("t1 !c1 d / d d");
        assertThat(orders.files.namesWith(".snapshot")).contains("5.snapshot");
        var unsynced = new ArrayList<List<String>>();
        orders.files.before(
                DiskCall.DELETE,
                ".odradek-replay-0",
                () -> unsynced.add(orders.files.unsyncedNames()));

        repairFirstDamagedSegment();

        assertThat(unsynced).containsExactly(List.of());
        assertThat(orders.files.names()).doesNotContain("5.snapshot");
    }

    @Test
    void deletesTheOutdatedSnapshotsWithinClosedSegments() throws IOException {
        damageAndReplay("t1 !c1 d");
        append("d / d");

        repairFirstDamagedSegment();

        assertThat(orders.files.names()).contains("4.snapshot").doesNotContain("3.snapshot");
    }

    @Test
    void keepsAVerificationInFlight() throws IOException {
        damageAndReplay("t1 !c1 d");
        VerificationStart started = orders.log.startVerification(2, (short) 0, 0, false);

        repairFirstDamagedSegment();

        assertThat(orders.log.startVerification(2, (short) 0, 0, false)).isEqualTo(started);
    }

    @ParameterizedTest
    @CsvSource({
        "t1 !c1 d, t1,    1, true,  true",
        "t1 !c1 d, / t1,  1, true,  true",
        "t1 !c1 d, d,     1, false, false",
        "t2 !c2 d, t1 t1, 1, true,  false",
        "!d t1 d,  t1,    0, false, false",
        "t1 !c1 d, t1 c1, 1, false, false"
    })
    void onlyDamageBetweenOpenRecordsMayHideTheirMarker(
            String beforeCrash,
            String afterCrash,
            long damagedOffset,
            boolean whileUnlocated,
            boolean onceLocated)
            throws IOException {
        damageAndReplay(beforeCrash);
        append(afterCrash);
        assertThat(orders.log.repair().mayHideMarkerOf(1)).isEqualTo(whileUnlocated);

        orders.locateDamage(damagedOffset);

        assertThat(orders.log.repair().mayHideMarkerOf(1)).isEqualTo(onceLocated);
    }

    @Test
    void committedReadsEndAtTheTransactionThatTheDamageMayDecide() throws IOException {
        damageAndReplay("d t2 a2 t1 d !c1 d");
        append("t1 c1");
        assertThat(orders.log.repair().committedReadsEnd()).isZero();

        orders.locateDamage(5);

        assertThat(orders.log.repair().committedReadsEnd()).isEqualTo(3);
        LogSlice decided = orders.read(0, 1_000, ReadBound.LAST_STABLE);
        assertThat(decided.sizeBytes())
                .isEqualTo(orders.read(3, 1_000, ReadBound.LOG_END).position());
        assertThat(decided.abortedTransactions()).hasSize(1);
        assertThatThrownBy(() -> orders.read(3, 1_000, ReadBound.LAST_STABLE))
                .isInstanceOf(LogFailureException.class);
    }

    @Test
    void truncationOfTheWholeSegmentRemovesItsMark() throws IOException {
        damageAndReplay("d / t1 !c1 d");

        orders.log.truncateTo(1);

        assertThat(orders.log.isDamaged()).isFalse();
        assertThat(orders.files.namesWith("replay")).isEmpty();
    }

    @Test
    void truncationReportsTheDamageThatItsReplayFinds() throws IOException {
        script.append("t1 !c1 d d").damage();

        orders.log.truncateTo(3);

        assertThat(orders.workers.damageReports).isPositive();
        assertThat(orders.files.namesWith("replay"))
                .containsExactly(".odradek-replay-transactions-0");
    }
}
