package dev.odradek.log.remote;

import static dev.odradek.log.remote.TestSegments.epochs;
import static dev.odradek.log.remote.TestSegments.of;
import static dev.odradek.log.remote.TestSegments.segment;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.log.epoch.EpochEntry;
import dev.odradek.log.epoch.LeaderEpochs;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class RemoteSegmentsTest {
    @Test
    void countsASegmentUpToWhereTheLogsParted() {
        RemoteSegment diverged = segment(100, 199);
        RemoteSegments segments = of(segment(0, 99), diverged, segment(200, 299));

        assertThat(segments.containing(120, epochs(0, 150)))
                .isEqualTo(new CountedSegment(diverged, 149));
        assertThat(segments.containing(150, epochs(0, 150))).isNull();
        assertThat(segments.lastOffsetBefore(300, epochs(0, 150))).isEqualTo(99);
    }

    @Test
    void findsASegmentNearTheHighestOffset() {
        RemoteSegment last = segment(Long.MAX_VALUE - 100, Long.MAX_VALUE - 10);

        assertThat(of(last).finishedAt(Long.MAX_VALUE - 20)).containsExactly(last);
    }

    @Test
    void prefersACompleteSegment() {
        RemoteSegment complete = segment(100, 249, epochs(100, 150).entries());

        assertThat(of(segment(100, 199), complete).containing(120, epochs(0, 150)))
                .isEqualTo(new CountedSegment(complete, 249));
    }

    @Test
    void ignoresEpochsBelowTheLogStartAndEpochsWithoutRecords() {
        RemoteSegment first =
                segment(
                        0,
                        99,
                        List.of(
                                new EpochEntry(0, 0),
                                new EpochEntry(1, 40),
                                new EpochEntry(2, 40)));

        assertThat(of(first).lastOffsetBefore(300, LeaderEpochs.of(List.of(new EpochEntry(2, 50)))))
                .isEqualTo(99);
        assertThat(of(first).lastOffsetBefore(300, LeaderEpochs.EMPTY)).isEqualTo(-1);
    }

    @Test
    void sizesCoverOnlyFinishedCopies() {
        RemoteSegment deleted = segment(0, 9);
        RemoteSegments segments =
                of(
                        deleted,
                        segment(10, 29),
                        segment(30, 69).withState(SegmentState.COPY_STARTED, 1, 0),
                        deleted.withState(SegmentState.DELETE_STARTED, 1, 0));

        assertThat(segments.sizeBytes()).isEqualTo(20);
        assertThat(segments.finishedCount()).isEqualTo(1);
        assertThat(segments.unfinished()).hasSize(2);
        assertThat(segments.with(deleted.withState(SegmentState.DELETE_FINISHED, 1, 0)).all())
                .hasSize(2);
    }

    /// Every combination of three ranges, against a search by brute force.
    @Test
    void findsTheSegmentWithAnOffsetOrTheNextOne() {
        List<RemoteSegment> ranges = new ArrayList<>();
        for (int start = 0; start < 6; start++) {
            for (int end = start; end < 6; end++) {
                ranges.add(segment(start, end));
            }
        }
        for (RemoteSegment a : ranges) {
            for (RemoteSegment b : ranges) {
                for (RemoteSegment c : ranges) {
                    for (long offset = 0; offset < 6; offset++) {
                        checkSearch(of(a, b, c), offset);
                    }
                }
            }
        }
    }

    /// The log leaves epoch 0 at offset 4.
    private static void checkSearch(RemoteSegments segments, long offset) {
        long expected =
                segments.all().stream()
                        .filter(each -> each.endOffset() >= offset)
                        .mapToLong(each -> Math.max(offset, each.startOffset()))
                        .filter(first -> first < 4)
                        .min()
                        .orElse(-1);
        CountedSegment found = segments.containing(offset, epochs(0, 4));

        assertThat(found == null ? -1 : Math.max(offset, found.startOffset())).isEqualTo(expected);
    }

    /// A linear search would take 10^10 steps.
    @Test
    @Timeout(60)
    void walksThroughManySegments() {
        RemoteSegments segments = RemoteSegments.EMPTY;
        for (long i = 0; i < 100_000; i++) {
            segments = segments.with(segment(10 * i, 10 * i + 9));
        }
        LeaderEpochs epochs = epochs(0);
        long next = 0;
        for (CountedSegment counted : segments.from(0, epochs)) {
            assertThat(counted.startOffset()).isEqualTo(next);
            next = counted.lastOffset() + 1;
            assertThat(segments.lastOffsetBefore(next, epochs)).isEqualTo(next - 1);
        }
        assertThat(next).isEqualTo(1_000_000);
    }

    @Test
    void prefersACompleteSegmentAfterAGapWhicheverEndsFirst() {
        RemoteSegment diverged = segment(100, 199);
        RemoteSegment shorter = segment(100, 149);
        RemoteSegment longer = segment(100, 249, epochs(100, 150).entries());

        assertThat(of(diverged, shorter).containing(0, epochs(0, 150)))
                .isEqualTo(new CountedSegment(shorter, 149));
        assertThat(of(diverged, longer).containing(0, epochs(0, 150)))
                .isEqualTo(new CountedSegment(longer, 249));
    }

    @Test
    void findsTheCopiesThatTouchAnOffset() {
        RemoteSegment before = segment(0, 19);
        RemoteSegment after = segment(20, 29);

        assertThat(of(segment(0, 18), before, after, segment(21, 29)).finishedAt(20))
                .containsExactly(before, after);
    }
}
