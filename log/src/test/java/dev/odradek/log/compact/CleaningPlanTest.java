package dev.odradek.log.compact;

import static dev.odradek.log.Batches.batch;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.log.index.AbortedTransaction;
import dev.odradek.log.segment.Segment;
import dev.odradek.log.segment.SimulatedSegments;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The log has three sealed segments of two offsets, with the timestamps 0, 2000 and 3000.
class CleaningPlanTest {
    private final SimulatedSegments files = new SimulatedSegments();
    private final FakeCleanableLog log;

    CleaningPlanTest() throws IOException {
        log = new FakeCleanableLog(files, "orders");
        for (long timestampMs : new long[] {0, 2_000, 3_000}) {
            log.sealed(batch().at(timestampMs).pairs("a=1", "b=1"));
        }
    }

    @AfterEach
    void close() {
        files.close();
    }

    private CleaningPlan plan(long lagMinMs, long lagMaxMs, long nowMs) throws IOException {
        log.compaction = new CompactionConfig(true, 0, lagMinMs, lagMaxMs, 1);
        return CleaningPlan.of(log, null, nowMs);
    }

    @ParameterizedTest
    @CsvSource({", 2, false", "1, 2, true", "2, 2, false", "6, 6, false", "7, 2, true"})
    void checkpointOutsideTheLogFallsBackToItsStart(
            @Nullable Long checkpoint, long firstDirtyOffset, boolean isInvalid)
            throws IOException {
        log.startOffset = 2;

        CleaningPlan plan = CleaningPlan.of(log, checkpoint, 0);

        assertThat(plan.firstDirtyOffset()).isEqualTo(firstDirtyOffset);
        assertThat(plan.checkpointInvalid()).isEqualTo(isInvalid);
    }

    @ParameterizedTest
    @CsvSource({"0, 6", "1, 4", "500, 4", "501, 2"})
    void onlyAMinimumLagProtectsRecentAndFutureRecords(long lagMinMs, long firstUncleanableOffset)
            throws IOException {
        assertThat(plan(lagMinMs, Long.MAX_VALUE, 2_500).firstUncleanableOffset())
                .isEqualTo(firstUncleanableOffset);
    }

    @ParameterizedTest
    @CsvSource({"3000, 0", "3001, 1"})
    void maximumLagCountsFromTheFirstPositiveTimestamp(long nowMs, long overdueMs)
            throws IOException {
        CleaningPlan plan = plan(0, 1_000, nowMs);

        assertThat(plan.overdueMs()).isEqualTo(overdueMs);
        assertThat(plan.needsCleaning()).isEqualTo(overdueMs > 0);
    }

    @Test
    void overdueLogWithoutCleanableSegmentsNeedsNoCleaning() throws IOException {
        CleaningPlan plan = plan(9_000, 1_000, 5_000);

        assertThat(plan.overdueMs()).isPositive();
        assertThat(plan.needsCleaning()).isFalse();
    }

    @Test
    void rangeIncludesOnlyTheSegmentsThatHaveItsOffsets() {
        LogSnapshot snapshot = log.snapshot();

        assertThat(snapshot.between(2, 4)).extracting(Segment::baseOffset).containsExactly(2L);
        assertThat(snapshot.between(1, 3)).extracting(Segment::baseOffset).containsExactly(0L, 2L);
        assertThat(snapshot.between(3, 3)).isEmpty();
    }

    @Test
    void findsAbortedTransactionsFromBelowTheFirstSegment() throws IOException {
        var aborted = new AbortedTransaction(7, 1, 3, 4);
        log.segments.get(1).transactionIndex().append(aborted);
        log.segments.removeFirst();

        assertThat(log.snapshot().abortedIn(0, 6)).containsExactly(aborted);
    }
}
