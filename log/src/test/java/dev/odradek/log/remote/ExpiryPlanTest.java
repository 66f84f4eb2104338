package dev.odradek.log.remote;

import static dev.odradek.log.remote.TestSegments.epochs;
import static dev.odradek.log.remote.TestSegments.of;
import static dev.odradek.log.remote.TestSegments.segment;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.log.epoch.EpochEntry;
import dev.odradek.log.epoch.LeaderEpochs;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ExpiryPlanTest {
    private static final long NEVER = ExpiryPlan.NEVER;

    private static ExpiryPlan plan(
            RemoteSegments segments, long untieredBytes, long ms, long bytes, long nowMs) {
        var log = new TierCoverage(segments, epochs(0), 0, 0, 1_000);
        return ExpiryPlan.of(
                log,
                log.lastTieredOffset(-1),
                untieredBytes,
                new ExpiryPlan.Limits(ms, bytes),
                nowMs);
    }

    @Test
    void expiresASegmentWhenTheRestReachesTheSizeLimit() {
        RemoteSegments segments = of(segment(0, 9), segment(10, 19), segment(20, 29));

        assertThat(plan(segments, 4, -1, 25, 0)).isEqualTo(new ExpiryPlan(0, NEVER, 5));
        assertThat(plan(segments, 5, -1, 25, 0)).isEqualTo(new ExpiryPlan(10, NEVER, 15));
        assertThat(plan(segments, 25, -1, 25, 0)).isEqualTo(new ExpiryPlan(30, NEVER, NEVER));
    }

    @Test
    void countsOverlappingSegmentsOnce() {
        RemoteSegments segments =
                of(
                        segment(0, 9),
                        segment(10, 19),
                        segment(10, 19),
                        segment(15, 24),
                        segment(20, 29));

        assertThat(plan(segments, 0, -1, 21, 0).startOffset()).isZero();
        assertThat(plan(segments, 0, -1, 20, 0).startOffset()).isEqualTo(10);
    }

    @Test
    void stopsAtTheFirstSegmentThatIsRetainedByTime() {
        RemoteSegments segments = of(segment(0, 9), segment(10, 19), segment(20, 29));

        assertThat(plan(segments, 0, 100, -1, 118)).isEqualTo(new ExpiryPlan(10, 119, NEVER));
        assertThat(plan(segments, 0, Long.MAX_VALUE, -1, 118).nextExpiryMs()).isEqualTo(NEVER);
    }

    @Test
    void doesNotPassLocalRecordsThatAreMissingRemotely() {
        assertThat(plan(of(segment(0, 9), segment(20, 29)), 0, 0, 0, 1_000).startOffset())
                .isEqualTo(10);
    }

    @Test
    void oldTimestampsAfterAGapDoNotExpireItsRecords() {
        RemoteSegment backfill = segment(20, 29).withState(SegmentState.COPY_FINISHED, 1, 500);
        var log = new TierCoverage(of(segment(0, 9), backfill), epochs(0), 0, 30, 40);
        var limits = new ExpiryPlan.Limits(100, -1);

        assertThat(ExpiryPlan.of(log, 29, 0, limits, 599))
                .isEqualTo(new ExpiryPlan(10, 600, NEVER));
        assertThat(ExpiryPlan.of(log, 29, 0, limits, 600).startOffset()).isEqualTo(30);
    }

    @Test
    void keepsEverythingIfTheEpochsDoNotReachBackToTheLogStart() {
        var cut = LeaderEpochs.of(List.of(new EpochEntry(3, 20)));
        var log = new TierCoverage(of(segment(0, 9), segment(10, 19)), cut, 0, 20, 30);

        assertThat(log.firstRemoteOffset()).isZero();
        assertThat(log.orphans()).isEmpty();
        assertThat(log.obsolete()).isEmpty();
    }

    @Test
    void metadataIsMissingEvenIfTheEpochsShowNoRemoteRecords() {
        var cut = LeaderEpochs.of(List.of(new EpochEntry(3, 20)));

        assertThat(new TierCoverage(of(), cut, 0, 30, 40).isMetadataMissing()).isTrue();
        assertThat(new TierCoverage(of(), cut, 0, 20, 40).isMetadataMissing()).isTrue();
        assertThat(new TierCoverage(of(), cut, 30, 30, 40).isMetadataMissing()).isFalse();
    }

    @Test
    void findsDeletedRecordsEvenIfTheEpochsDoNotReachBackToThem() {
        var cut = LeaderEpochs.of(List.of(new EpochEntry(3, 20)));

        assertThat(new TierCoverage(of(segment(10, 19)), cut, 0, 20, 30).firstRemoteOffset())
                .isEqualTo(10);
        assertThat(new TierCoverage(RemoteSegments.EMPTY, cut, 0, 20, 30).firstRemoteOffset())
                .isEqualTo(20);
    }

    @Test
    void limitOfZeroExpiresEveryTieredSegment() {
        RemoteSegments segments = of(segment(0, 9), segment(10, 19));

        assertThat(plan(segments, 0, 0, -1, 19).startOffset()).isEqualTo(20);
        assertThat(plan(segments, 0, -1, 0, 19).startOffset()).isEqualTo(20);
    }

    @Test
    void recentCopyOfOldRecordsExpiresByTheirTimestamps() {
        RemoteSegment recent = segment(0, 9).withState(SegmentState.COPY_FINISHED, 1, 500);

        assertThat(plan(of(recent), 0, 100, -1, 109).startOffset()).isEqualTo(10);
    }

    /// The segment was copied at time 500.
    @ParameterizedTest
    @CsvSource({"9, 100, 109", "0, 100, 100", "-1, 100, 600", "9, 0, 9"})
    void segmentIsAsOldAsItsCopyOnlyWithoutTimestamps(
            long maxTimestampMs, long retentionMs, long expiryMs) {
        RemoteSegment copy =
                segment(0, maxTimestampMs).withState(SegmentState.COPY_FINISHED, 1, 500);

        assertThat(ExpiryPlan.expiryMs(copy, retentionMs)).isEqualTo(expiryMs);
    }

    @Test
    void nextExpirySizeIsAlwaysAboveTheCurrentSize() {
        RemoteSegments segments = of(segment(0, 9), segment(10, 19), segment(20, 29));

        for (long untieredBytes = 0; untieredBytes < 50; untieredBytes++) {
            assertThat(plan(segments, untieredBytes, -1, 35, 0).nextExpiryBytes())
                    .isGreaterThan(untieredBytes);
        }
    }

    @Test
    void doesNotCountASegmentThatOverlapsByOneOffset() {
        RemoteSegments segments = of(segment(0, 9), segment(10, 20), segment(20, 29));

        assertThat(plan(segments, 0, -1, 21, 0).startOffset()).isZero();
    }
}
