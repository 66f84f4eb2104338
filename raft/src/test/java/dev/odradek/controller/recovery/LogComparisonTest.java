package dev.odradek.controller.recovery;

import static dev.odradek.metadata.PartitionRegistration.NO_LEADER;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.controller.decision.ReplicaLogs.Awaited;
import dev.odradek.controller.decision.ReplicaLogs.Ballot;
import dev.odradek.controller.recovery.LogComparison.Unknown;
import dev.odradek.controller.recovery.LogEnd.Epoch;
import dev.odradek.metadata.LeaderRecoveryState;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.wire.codec.Uuid;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Broker 1 was the last leader of a partition on brokers 1 to 3.
class LogComparisonTest {
    private static final List<Integer> REPLICAS = List.of(1, 2, 3);
    private static final long A_DAY_MS = 86_400_000;

    private final Set<Integer> live = new HashSet<>(REPLICAS);
    private Awaited awaited = Awaited.ALL;
    private @Nullable Set<Integer> witnesses;
    private long waitedMs;

    private static LogEnd at(long endOffset) {
        return new LogEnd(endOffset, 0, List.of(new Epoch(1, 0)), false);
    }

    private static LogEnd damagedAt(long endOffset) {
        return new LogEnd(endOffset, 0, at(endOffset).epochs(), true);
    }

    private static LogEnd withLaterEpoch(long from, long endOffset, long highWatermark) {
        return new LogEnd(
                endOffset, highWatermark, List.of(new Epoch(1, 0), new Epoch(2, from)), false);
    }

    /// @param logs a [LogEnd] or an [Unknown] for each broker
    private int winner(Object... logs) {
        var partition =
                new PartitionRegistration(
                        REPLICAS,
                        List.of(),
                        List.of(),
                        List.of(),
                        List.of(),
                        NO_LEADER,
                        LeaderRecoveryState.RECOVERED,
                        4,
                        9,
                        List.of(),
                        List.of(1));
        var comparison =
                new LogComparison(
                        new Ballot(
                                new Uuid(1, 1), 0, partition, REPLICAS, 1, live::contains, awaited),
                        witnesses);
        for (int id : REPLICAS) {
            if (logs[id - 1] instanceof LogEnd end) {
                comparison.add(id, end);
            } else {
                comparison.add(id, (Unknown) logs[id - 1]);
            }
        }
        return comparison.decide(waitedMs).leader();
    }

    @Test
    void electsTheLogThatEndsLastByEpochAndThenByOffset() {
        assertThat(winner(at(5), at(5), at(5))).isEqualTo(1);
        assertThat(winner(damagedAt(5), at(5), at(5))).isEqualTo(2);
        assertThat(winner(at(5), at(9), at(7))).isEqualTo(2);
        assertThat(winner(at(5), at(9), withLaterEpoch(6, 7, 0))).isEqualTo(3);
    }

    @Test
    void expiredRecordsCount() {
        assertThat(winner(new LogEnd(50, 50, List.of(), false), at(9), LogEnd.MISSING))
                .isEqualTo(1);
    }

    @Test
    void laterEpochReplacesRecordsOfAWitnessOnlyIfItIsCommitted() {
        assertThat(winner(at(9), withLaterEpoch(6, 20, 6), at(9))).isEqualTo(1);
        assertThat(winner(at(9), withLaterEpoch(6, 20, 7), at(9))).isEqualTo(2);
        witnesses = Set.of(1, 3);
        assertThat(winner(at(2), withLaterEpoch(6, 20, 6), at(9))).isEqualTo(3);
    }

    /// The witness has led again in epoch 6, and has committed its records of epoch 3.
    @Test
    void laterEpochAfterDivergentRecordsDoesNotReplaceThoseOfAWitness() {
        var witness = new LogEnd(9, 9, List.of(new Epoch(1, 0), new Epoch(3, 6)), false);
        var other = List.of(new Epoch(1, 0), new Epoch(5, 12));

        assertThat(winner(witness, new LogEnd(13, 6, other, false), at(2))).isEqualTo(1);
        assertThat(winner(witness, new LogEnd(13, 7, other, false), at(2))).isEqualTo(2);
        assertThat(winner(at(9), new LogEnd(13, 6, other, false), at(2))).isEqualTo(2);
    }

    @Test
    void waitsWithoutLimitForAReplicaThatMayBeAWitness() {
        live.remove(3);
        waitedMs = A_DAY_MS;
        assertThat(winner(at(5), at(5), Unknown.PENDING)).isEqualTo(NO_LEADER);
        witnesses = Set.of(1, 3);
        assertThat(winner(at(5), at(5), Unknown.PENDING)).isEqualTo(NO_LEADER);
    }

    @Test
    void minorityStopsWaitingForOtherReplicasUnlessItHasLostRecords() {
        live.retainAll(Set.of(1));
        witnesses = Set.of(1);
        assertThat(winner(at(5), Unknown.PENDING, Unknown.PENDING)).isEqualTo(NO_LEADER);
        waitedMs = LogComparison.MINORITY_WAIT_MS;
        assertThat(winner(at(5), Unknown.PENDING, Unknown.PENDING)).isEqualTo(1);
        assertThat(winner(damagedAt(5), Unknown.PENDING, Unknown.PENDING)).isEqualTo(NO_LEADER);
    }

    @Test
    void halfOfTheReplicasAreNoMajority() {
        live.retainAll(Set.of(1));
        witnesses = Set.of(1);

        assertThat(winner(at(5), Unknown.PENDING, Unknown.OFFLINE)).isEqualTo(NO_LEADER);
    }

    @Test
    void waitsForTheLongestLogToBeLive() {
        live.remove(2);
        assertThat(winner(at(5), at(9), at(7))).isEqualTo(NO_LEADER);
        assertThat(winner(at(5), at(9), at(9))).isEqualTo(3);
    }

    @Test
    void waitsForAFailedDirectoryOnlyIfRecordsAreKnownToBeLost() {
        assertThat(winner(at(5), at(5), Unknown.OFFLINE)).isEqualTo(1);
        assertThat(winner(damagedAt(5), at(5), Unknown.OFFLINE)).isEqualTo(NO_LEADER);
    }

    @Test
    void damagedLogDoesNotWinAgainstKafkaBroker() {
        assertThat(winner(Unknown.UNSUPPORTED, at(5), at(5))).isEqualTo(1);
        assertThat(winner(at(5), at(5), Unknown.UNSUPPORTED)).isEqualTo(1);
        assertThat(winner(damagedAt(5), at(2), Unknown.UNSUPPORTED)).isEqualTo(NO_LEADER);
        awaited = Awaited.NONE;
        assertThat(winner(damagedAt(5), at(2), Unknown.UNSUPPORTED)).isEqualTo(3);
    }

    @Test
    void uncleanElectionWaitsOnlyBriefly() {
        awaited = Awaited.LIVE;
        assertThat(winner(at(5), at(9), Unknown.PENDING)).isEqualTo(NO_LEADER);
        waitedMs = LogComparison.LIVE_WAIT_MS;
        assertThat(winner(at(5), at(9), Unknown.PENDING)).isEqualTo(2);
    }
}
