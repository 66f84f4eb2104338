package dev.odradek.log.remote;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.log.epoch.EpochEntry;
import dev.odradek.log.epoch.LeaderEpochs;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The log has the offsets from 20 on locally, in epoch 5, and has lost the earlier epochs.
class RemoteEpochsTest {
    private static final EpochEntry LOCAL = new EpochEntry(5, 20);

    private static RemoteSegment segment(long startOffset, int epoch) {
        return TestSegments.segment(
                startOffset, startOffset + 9, List.of(new EpochEntry(epoch, startOffset)));
    }

    private static List<EpochEntry> extend(RemoteSegments segments) {
        return RemoteEpochs.extend(
                        new TierCoverage(segments, LeaderEpochs.of(List.of(LOCAL)), 3, 20, 30))
                .entries();
    }

    @Test
    void recoversTheEpochsBackToTheLogStart() {
        assertThat(extend(TestSegments.of(segment(0, 1), segment(10, 2))))
                .containsExactly(new EpochEntry(1, 3), new EpochEntry(2, 10), LOCAL);
    }

    @Test
    void ignoresTheSegmentsOfOtherHistories() {
        assertThat(
                        extend(
                                TestSegments.of(
                                        segment(0, 6),
                                        segment(0, 1),
                                        segment(10, 4),
                                        segment(10, 5))))
                .containsExactly(new EpochEntry(1, 3), new EpochEntry(5, 10));
    }

    @Test
    void doesNotChooseBetweenTwoPredecessors() {
        assertThat(extend(TestSegments.of(segment(10, 2), segment(10, 3)))).containsExactly(LOCAL);
    }

    @Test
    void doesNotAdoptAPredecessorIfAnotherWasDeleted() {
        assertThat(extend(TestSegments.of(segment(10, 2)).withDeletedUntil(20)))
                .containsExactly(LOCAL);
    }

    @Test
    void crossesUnrecordedOffsetsOnlyWithinOneEpoch() {
        var late = new EpochEntry(2, 15);
        RemoteSegment partial = TestSegments.segment(10, 19, List.of(late));

        assertThat(extend(TestSegments.of(segment(0, 2), partial)))
                .containsExactly(new EpochEntry(2, 3), LOCAL);
        assertThat(extend(TestSegments.of(segment(0, 1), partial))).containsExactly(late, LOCAL);
    }

    @Test
    void leavesEpochsThatReachTheLogStartAlone() {
        LeaderEpochs known = LeaderEpochs.of(List.of(LOCAL));
        var log = new TierCoverage(TestSegments.of(segment(10, 2)), known, 20, 20, 30);

        assertThat(RemoteEpochs.extend(log)).isSameAs(known);
    }
}
