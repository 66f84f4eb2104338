package dev.odradek.broker.share;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.broker.config.ShareFetchConfig;
import dev.odradek.broker.share.Settlement.Accepted;
import dev.odradek.broker.share.Settlement.Rejected;
import dev.odradek.wire.message.ReadShareGroupStateResponse.StateBatch;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Covers cases in which Kafka's share-partition fails or stops making progress.
class InFlightRecordsTest {
    private static final ShareFetchConfig CONFIG =
            new ShareFetchConfig(1_000, 5, 100, "latest", true, true, false);

    private static FetchedBatches fetched(long first, long last, boolean isAborted) {
        var fetched = new FetchedBatches();
        fetched.add(first, last, 100, isAborted);
        return fetched;
    }

    private static List<String> acquire(InFlightRecords records, FetchedBatches fetched) {
        return new Acquisition(
                        records, "m", new AcquireLimits(1_000, 1_000, false), fetched, CONFIG, 0)
                .acquire(records.nextFetchOffset()).stream()
                        .map(each -> each.firstOffset() + "-" + each.lastOffset())
                        .toList();
    }

    private static StateBatch batch(long first, long last, RecordState state) {
        return new StateBatch()
                .firstOffset(first)
                .lastOffset(last)
                .deliveryState(state.id())
                .deliveryCount((short) 1);
    }

    @Test
    void abortedRecordsDoNotConsumeCapacity() {
        var records = new InFlightRecords(0);

        assertThat(acquire(records, fetched(0, 199, true))).isEmpty();

        assertThat(records.canAcquire(CONFIG)).isTrue();
        assertThat(acquire(records, fetched(200, 209, false))).containsExactly("200-209");
    }

    @Test
    void skipsStateGapWhoseRecordsAreDeleted() {
        var records = InFlightRecords.load(0, List.of(batch(10, 19, RecordState.ACKNOWLEDGED)));
        assertThat(records.nextFetchOffset()).isZero();

        assertThat(acquire(records, fetched(10, 19, false))).isEmpty();

        assertThat(records.nextFetchOffset()).isEqualTo(20);
    }

    @Test
    void recordsSettledUnderPreviousLeaderFreeCapacityOnceGapsAreResolved() {
        var records = InFlightRecords.load(0, List.of(batch(10, 199, RecordState.ACKNOWLEDGED)));
        assertThat(records.canAcquire(CONFIG)).isTrue();

        // Compaction removed all records in the gap of the previous leader's state.
        assertThat(acquire(records, fetched(10, 199, false))).isEmpty();

        assertThat(records.canAcquire(CONFIG)).isTrue();
        assertThat(records.startOffset()).isEqualTo(200);
        assertThat(acquire(records, fetched(200, 209, false))).containsExactly("200-209");
    }

    @ParameterizedTest
    @CsvSource({
        "5, 5", "10, 20", "15, 20", "20, 20", "25, 25", "30, 30", "35, 35", "40, 40", "45, 45"
    })
    void continuesAtLogStartWhateverStateItFallsIn(long logStart, long next) {
        var records =
                InFlightRecords.load(
                        0,
                        List.of(
                                batch(10, 19, RecordState.ACKNOWLEDGED),
                                batch(30, 39, RecordState.AVAILABLE)));

        records.onLogStart(logStart);

        assertThat(records.nextFetchOffset()).isEqualTo(next);
        assertThat(acquire(records, fetched(next / 10 * 10, next / 10 * 10 + 9, false)))
                .containsExactly(next + "-" + (next / 10 * 10 + 9));
    }

    @Test
    void skipsCompactedGapAfterSettledBatch() {
        var records =
                InFlightRecords.load(
                        0,
                        List.of(
                                batch(5, 9, RecordState.ACKNOWLEDGED),
                                batch(20, 29, RecordState.ACKNOWLEDGED)));
        assertThat(acquire(records, fetched(0, 4, false))).containsExactly("0-4");
        assertThat(records.nextFetchOffset()).isEqualTo(10);

        assertThat(acquire(records, fetched(20, 29, false))).isEmpty();

        assertThat(records.nextFetchOffset()).isEqualTo(30);
    }

    @Test
    void handlesLogStartOffsetWithinBatch() {
        var records = new InFlightRecords(0);
        acquire(records, fetched(0, 9, false));

        assertThat(records.onLogStart(5)).isTrue();

        assertThat(records.startOffset()).isEqualTo(5);
        var outcome =
                new Settlement(records, CONFIG, 0)
                        .acknowledge("m", List.of(new Acknowledgement(0, 9, List.of((byte) 1))));
        assertThat(outcome).isInstanceOf(Accepted.class);
        var change = ((Accepted) outcome).change();
        assertThat(change.batches().getFirst().firstOffset()).isEqualTo(5);
        new Settlement(records, CONFIG, 0).complete(change, true);
        assertThat(records.startOffset()).isEqualTo(10);
        assertThat(records.completed()).isZero();
        assertThat(records.size()).isZero();
    }

    @Test
    void rejectionNamesOffendingOffset() {
        var records = new InFlightRecords(0);
        acquire(records, fetched(0, 9, false));

        var outcome =
                new Settlement(records, CONFIG, 0)
                        .acknowledge("m", List.of(new Acknowledgement(8, 12, List.of((byte) 1))));

        assertThat(outcome).isInstanceOf(Rejected.class);
        assertThat(((Rejected) outcome).reason())
                .isEqualTo("Offset 10 is beyond the acquired records.");
    }

    @Test
    void rejectsOverlappingStateBatches() {
        var overlapping =
                List.of(batch(0, 9, RecordState.AVAILABLE), batch(5, 12, RecordState.ACKNOWLEDGED));

        assertThatThrownBy(() -> InFlightRecords.load(0, overlapping))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage(
                        "State batch for offsets 5 to 12 is invalid; expected a range starting"
                                + " at or after 10");
    }
}
