package dev.odradek.broker.partition;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FollowerProgressTest {
    private static final long EPOCH = 20;

    private final FollowerProgress follower = new FollowerProgress(2, 0);

    @Test
    void fetchAtTheLogEndIsCaughtUpNow() {
        fetch(5, 5, 5, 100);

        assertThat(follower.caughtUpMs()).isEqualTo(100);
    }

    /// The log ends at offset 10 at the first fetch, and at offset 20 at the second.
    @ParameterizedTest
    @CsvSource({"5, 9, 0", "5, 10, 100", "5, 20, 100"})
    void followerIsCaughtUpToAFetchOnceItAcknowledgesTheLogEndThatWasInFlight(
            long endOffset, long sentOffset, long caughtUpMs) {
        fetch(0, 0, 10, 100);
        fetch(endOffset, sentOffset, 20, 200);

        fetch(10, 20, 30, 300);

        assertThat(follower.caughtUpMs()).isEqualTo(caughtUpMs);
    }

    @Test
    void followerThatIsAlwaysOneFetchBehindKeepsUp() {
        for (int round = 0; round < 3; round++) {
            fetch(10L * round, 10L * round, 10L * (round + 1), 100L * (round + 1));
        }

        assertThat(follower.caughtUpMs()).isEqualTo(200);
    }

    @Test
    void fetchThatHasWaitedKeepsTheLogEndOfItsArrivalAsItsGoal() {
        fetch(0, 0, 10, 100);
        fetch(0, 0, 30, 600);

        fetch(15, 15, 30, 601);

        assertThat(follower.caughtUpMs()).isEqualTo(100);
    }

    @ParameterizedTest
    @CsvSource({"5, 0", "6, 400"})
    void lagIsZeroAtTheLogEnd(long leaderEnd, long sinceCaughtUpMs) {
        fetch(5, 5, 5, 100);

        assertThat(follower.snapshot(leaderEnd, 500))
                .isEqualTo(new InSyncFollower(2, 5, sinceCaughtUpMs));
    }

    @Test
    void followerMayLagForExactlyTheLimit() {
        assertThat(follower.isCaughtUp(5, 1_000, 1_000)).isTrue();
        assertThat(follower.isCaughtUp(5, 1_001, 1_000)).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"20, false", "21, true"})
    void waitForTheLogStartBeginsAgainOnlyForANewProcess(long brokerEpoch, boolean stillWaits) {
        fetch(5, 5, 5, 0);
        assertThat(follower.awaitsStart(1, 0)).isTrue();

        follower.onFetch(new FollowerFetch(2, brokerEpoch, 0, 5, 0, 5), brokerEpoch, 5, 9_000);

        assertThat(follower.awaitsStart(1, 10_000)).isEqualTo(stillWaits);
    }

    @Test
    void waitForTheLogStartBeginsWhenTheFollowerFallsBehindIt() {
        fetch(5, 5, 5, 0);
        assertThat(follower.awaitsStart(0, 0)).isFalse();

        assertThat(follower.awaitsStart(1, 10_000)).isTrue();
    }

    private void fetch(long endOffset, long sentOffset, long leaderEnd, long nowMs) {
        follower.onFetch(
                new FollowerFetch(2, EPOCH, 0, endOffset, 0, sentOffset), EPOCH, leaderEnd, nowMs);
    }
}
