package dev.odradek.log.remote;

import static dev.odradek.log.remote.TestSegments.epochs;
import static dev.odradek.log.remote.TestSegments.of;
import static dev.odradek.log.remote.TestSegments.segment;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.log.epoch.EpochEntry;
import dev.odradek.log.epoch.LeaderEpochs;
import dev.odradek.log.remote.TierCoverage.Gap;
import java.util.List;
import java.util.Scanner;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TierCoverageTest {
    /// The epochs of a log that has lost those before offset 20.
    private static final LeaderEpochs CUT = LeaderEpochs.of(List.of(new EpochEntry(0, 20)));

    /// @param ranges `startOffset-endOffset`, separated by spaces
    private static RemoteSegments copies(String ranges) {
        RemoteSegments all = RemoteSegments.EMPTY;
        var offsets = new Scanner(ranges).useDelimiter("[ -]");
        while (offsets.hasNext()) {
            all = all.with(segment(offsets.nextLong(), offsets.nextLong()));
        }
        return all;
    }

    private static RemoteSegment inEpoch(int epoch, long startOffset, long endOffset) {
        return segment(startOffset, endOffset, List.of(new EpochEntry(epoch, startOffset)));
    }

    private static @Nullable String format(@Nullable Gap gap) {
        return gap == null ? null : gap.firstOffset() + "-" + gap.lastOffset();
    }

    @ParameterizedTest
    @CsvSource({
        "'', 0, 50, -1",
        "0-9 10-19, 0, 50, 19",
        "0-9 10-10, 0, 50, 10",
        "0-9 11-19, 0, 50, 9",
        "1-9, 0, 50, -1",
        // A lagging follower.
        "0-9 10-19, 0, 10, 9",
        "0-9 10-19, 0, 11, 19",
        // No local record is tiered.
        "0-9 10-19, 20, 50, 19",
        "0-9, 20, 50, 9",
        // The local log is empty.
        "0-19, 10, 10, 9",
        "0-19, 1, 1, 0"
    })
    void localRecordsAreTieredUpToTheFirstGap(
            String ranges, long localStartOffset, long endOffset, long expected) {
        var log = new TierCoverage(copies(ranges), epochs(0), 0, localStartOffset, endOffset);

        assertThat(log.lastTieredOffset(-1)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"-1, 9", "9, 9", "19, 9", "20, 39", "29, 39", "40, 9"})
    void searchContinuesFromAnEarlierResultOnlyIfItsSegmentExists(long previous, long expected) {
        var log = new TierCoverage(copies("0-9 20-29 30-39"), epochs(0), 0, 0, 50);

        assertThat(log.lastTieredOffset(previous)).isEqualTo(expected);
    }

    /// The log starts at offset 5, and its local part at 30.
    @ParameterizedTest
    @CsvSource({
        "0-9 10-29,",
        "5-19 10-39,",
        "'', 5-29",
        "6-29, 5-5",
        "0-9 20-29, 10-19",
        "0-28, 29-29",
        "0-9 40-49, 10-29"
    })
    void findsTheFirstOffsetsThatNeitherTierHas(String ranges, @Nullable String gap) {
        var log = new TierCoverage(copies(ranges), epochs(0), 5, 30, 50);

        assertThat(format(log.firstGap())).isEqualTo(gap);
    }

    @Test
    void findsAGapOnlyIfItStartsInTheRange() {
        var log = new TierCoverage(copies("0-9 20-29"), epochs(0), 0, 30, 50);

        assertThat(log.firstGap(0, 10)).isNull();
        assertThat(log.firstGap(0, 11)).isEqualTo(new Gap(10, 19));
        assertThat(log.firstGap(20, 50)).isNull();
    }

    @ParameterizedTest
    @CsvSource({"'', 0, 0-19", "10-19, 0, 0-9", "10-19, 9, 9-9", "10-19, 10,", "0-9, 0,"})
    void startIsUnknownWithoutAnEpochACopyOrADeletion(
            String ranges, long deletedUntil, @Nullable String gap) {
        var log = new TierCoverage(copies(ranges).withDeletedUntil(deletedUntil), CUT, 0, 30, 50);

        assertThat(format(log.unknownStart())).isEqualTo(gap);
        assertThat(log.isMetadataMissing()).isEqualTo(gap != null);
    }

    @Test
    void startIsUnknownUpToTheLocalRecordsIfAllEpochsAreLost() {
        assertThat(new TierCoverage(of(), LeaderEpochs.EMPTY, 0, 30, 50).unknownStart())
                .isEqualTo(new Gap(0, 29));
        assertThat(new TierCoverage(of(), epochs(0), 0, 30, 50).unknownStart()).isNull();
    }

    @Test
    void metadataIsMissingOnlyIfItShowsNoHistory() {
        RemoteSegments allDeleted = RemoteSegments.of(List.of());

        assertThat(new TierCoverage(of(), epochs(0), 0, 30, 50).isMetadataMissing()).isTrue();
        assertThat(new TierCoverage(allDeleted, epochs(0), 0, 30, 50).isMetadataMissing())
                .isFalse();
    }

    /// The log has the offsets 5 to 49, and those from 30 on locally.
    @ParameterizedTest
    @CsvSource({
        "0-29, 0, 5",
        "0-29, 20, 5",
        "10-29, 0, 5",
        "10-29, 8, 8",
        "10-29, 20, 10",
        "'', 60, 30",
        "49-59, 60, 49",
        "50-59, 60, 30"
    })
    void recordedDeletionsAdvanceTheStartUpToTheFirstRemainingRecord(
            String ranges, long deletedUntil, long expected) {
        RemoteSegments segments = copies(ranges).withDeletedUntil(deletedUntil);

        assertThat(new TierCoverage(segments, epochs(0), 5, 30, 50).recordedStartOffset())
                .isEqualTo(expected);
    }

    @Test
    void copyOfAnotherEpochMayHoldTheStartOnlyIfTheEpochsAreCut() {
        RemoteSegments segments = of(inEpoch(7, 0, 19), inEpoch(7, 20, 24));

        assertThat(new TierCoverage(segments, CUT, 19, 30, 50).firstRemoteOffset()).isEqualTo(19);
        assertThat(new TierCoverage(segments, CUT, 20, 30, 50).firstRemoteOffset()).isEqualTo(30);
    }

    @Test
    void reportsAGapOnlyBeforeTheEarliestEpoch() {
        RemoteSegments segments = copies("20-24");

        assertThat(new TierCoverage(segments, CUT, 19, 30, 50).hasGapBeforeEpochs()).isTrue();
        assertThat(new TierCoverage(segments, CUT, 20, 30, 50).hasGapBeforeEpochs()).isFalse();
        assertThat(new TierCoverage(segments, LeaderEpochs.EMPTY, 0, 30, 50).hasGapBeforeEpochs())
                .isFalse();
    }

    @ParameterizedTest
    @CsvSource({
        "9, COPY_STARTED, true",
        "9, COPY_FINISHED, true",
        "9, DELETE_STARTED, true",
        "10, COPY_STARTED, false",
        "10, COPY_FINISHED, false",
        "10, DELETE_STARTED, true"
    })
    void segmentIsObsoleteBelowTheLogStartOrOnceItsDeletionHasStarted(
            long endOffset, SegmentState state, boolean isObsolete) {
        RemoteSegment copy = segment(0, endOffset).withState(state, 1, 0);

        assertThat(new TierCoverage(of(copy), epochs(0), 10, 10, 50).obsolete())
                .isEqualTo(isObsolete ? List.of(copy) : List.of());
    }

    /// Epoch 1 of the log starts at offset 20.
    @ParameterizedTest
    @CsvSource({
        "0, 0, 20, 29, true",
        "0, 1, 0, 19, true",
        "0, 1, 20, 29, false",
        // Offset 19 belongs to the log.
        "19, 0, 10, 29, false",
        "20, 0, 10, 29, true",
        // A copy below the log start is obsolete instead.
        "29, 0, 20, 29, true",
        "30, 0, 20, 29, false",
        // This replica is stale.
        "0, 2, 20, 29, false"
    })
    void copyIsAnOrphanIfItHasNoRecordOfTheLog(
            long logStartOffset, int epoch, long startOffset, long endOffset, boolean isOrphan) {
        RemoteSegment copy = inEpoch(epoch, startOffset, endOffset);
        var log = new TierCoverage(of(copy), epochs(0, 20), logStartOffset, logStartOffset, 50);

        assertThat(log.orphans()).isEqualTo(isOrphan ? List.of(copy) : List.of());
    }

    @Test
    void unfinishedCopiesAndThoseWithoutEpochsAreNoOrphans() {
        RemoteSegments segments =
                of(
                        segment(20, 29).withState(SegmentState.COPY_STARTED, 1, 0),
                        segment(20, 29, List.of()));

        assertThat(new TierCoverage(segments, epochs(0, 20), 0, 0, 50).orphans()).isEmpty();
    }
}
