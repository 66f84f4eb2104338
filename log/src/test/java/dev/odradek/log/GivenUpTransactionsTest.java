package dev.odradek.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.log.producer.ProducerSnapshot;
import dev.odradek.log.segment.DamagedSegmentException;
import dev.odradek.wire.record.BatchLayout;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Gives up damaged batches, and checks which markers take their place. See [LogScript] for the
/// notation.
final class GivenUpTransactionsTest {
    @AutoClose private final SimulatedLog orders = new SimulatedLog();
    private final LogScript script = new LogScript(orders);

    private String giveUp() throws IOException {
        SegmentRepair repair = orders.locateDamage(script.marked()[0]);
        try (Patch patch = repair.newPatch(repair.ranges().getFirst())) {
            patch.giveUpTo(patch.range().untilOffset());
            assertThat(repair.install(List.of(patch), () -> false)).isTrue();
        }
        return script.describe();
    }

    @ParameterizedTest
    @CsvSource({
        "t1 !c1 d,                t1 c1 d",
        "t1 !d !a1 d,             t1 - a1 d",
        "t1 t2 !a2 !c1 d,         t1 t2 a2 c1 d",
        "t1 t2 !c1 a2,            t1 t2 c1 a2",
        "t1 !c1 t1,               t1 c1 t1",
        "t1 !c1 t1 a1,            t1 c1 t1 a1",
        "t1 / d !c1 d,            t1 / d c1 d",
        // The marker is not among the lost offsets.
        "t1 !d d,                 t1 - d",
        "t1 !d a1,                t1 - a1",
        "t1 !d c1,                t1 - c1",
        "t1 !d d / a1,            t1 - d / a1",
        "t1 !d d / c1,            t1 - d / c1",
        // An early commit saves the search through later segments, if it fits.
        "t1 !d d / d / c1,        t1 c1 d / d / c1",
        "t1 t2 !d d / d / c1 c2,  t1 t2 - d / d / c1 c2"
    })
    void intactIndexShowsTheOutcomes(String before, String after) throws IOException {
        script.append(before).damage();

        assertThat(giveUp()).isEqualTo(after);
    }

    @ParameterizedTest
    @CsvSource({
        "t1 !c1 d,         t1 a1 d",
        "t1 t2 !c2 d,      t1 t2 a2 d",
        "t1 !d d,          t1 - d",
        "t1 !d / d,        t1 - / d",
        "t1 !d !d d,       t1 a1 - d",
        "t1 !d !d / d,     t1 a1 - / d",
        "t1 !d !d c1,      t1 a1 - c1",
        "t1 !d !d C1,      t1 - - C1",
        "t1 !d !d d / C1,  t1 - - d / C1"
    })
    void replayedLogAbortsWhatMayHaveLostItsMarker(String before, String after) throws IOException {
        script.append(before).damage();
        script.replay();

        assertThat(giveUp()).isEqualTo(after);
    }

    @ParameterizedTest
    @CsvSource({
        "t1 !d d,    10,  t1 - d",
        "t1 !d d,    25,  t1 - d",
        // The end of the file may have lost further batches.
        "t1 !d / d,  10,  t1 a1 / d",
        "t1 !d / d,  25,  t1 a1 / d"
    })
    void eitherLengthOrLastOffsetProvesASingleBatch(String before, int wrongByte, String after)
            throws IOException {
        script.append(before);
        orders.flushAndCheckpoint();
        orders.files.corruptByte(1, wrongByte);
        script.replay();

        assertThat(giveUp()).isEqualTo(after);
    }

    @Test
    void markerOfAnUnknownProducerMayEndAnyTransaction() throws IOException {
        script.append("t1 !c1 d");
        orders.flushAndCheckpoint();
        orders.files.corruptByte(1, BatchLayout.PRODUCER_ID_AT);
        script.replay();

        assertThat(giveUp()).isEqualTo("t1 a1 d");
    }

    @Test
    void lostIndexProvesNoCommit() throws IOException {
        script.append("t2 a2 t1 !c1 d / d").damage();
        orders.files.delete("0.txnindex");

        assertThat(giveUp()).isEqualTo("t2 a2 t1 a1 d / d");
        assertThat(script.aborted()).containsExactly("0-1", "2-3");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void earlierSegmentsReplaceAnUnusableSnapshot(boolean isCompacted) throws IOException {
        script.append("t1 / t2 / d !c1 !a2 d").damage();
        if (isCompacted) {
            // Compaction leaves the snapshots as they were.
            orders.compact();
            orders.files.overwrite("2.snapshot", ProducerSnapshot.encode(List.of()));
        } else {
            orders.files.deleteMatching(".*\\.snapshot");
        }

        assertThat(giveUp()).isEqualTo("t1 / t2 / d c1 a2 d");
        assertThat(script.aborted()).containsExactly("1-4");
    }

    @Test
    void ownSnapshotMakesEarlierDamageIrrelevant() throws IOException {
        script.append("t1 d / d !c1 d").damage();
        orders.files.corrupt(0);

        assertThat(giveUp()).isEqualTo("t1 d / d c1 d");
    }

    @Test
    void damageInAnEarlierSegmentStopsTheSearchForOpenTransactions() throws IOException {
        script.append("t1 d / d !c1 d").damage();
        orders.files.delete("2.snapshot");
        orders.files.corrupt(0);

        assertThatThrownBy(this::giveUp).isInstanceOf(DamagedSegmentException.class);
    }

    @Test
    void failsIfTheMarkersDoNotFit() throws IOException {
        script.append("t1 t2 t3 !d !d d").damage();
        script.replay();

        assertThatThrownBy(this::giveUp).hasMessageContaining("cannot be recreated");
        assertThat(orders.files.namesWith(".cleaned")).isEmpty();
    }
}
