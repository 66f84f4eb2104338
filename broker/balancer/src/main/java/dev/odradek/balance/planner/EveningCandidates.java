package dev.odradek.balance.planner;

import java.util.Arrays;
import java.util.List;

/// Selects the partitions that one search of [ReplicaGoal] examines, and so bounds its time.
///
/// A large cluster contributes its few significant partitions, and a sample of the interchangeable
/// rest. Later plans continue the work with other samples.
final class EveningCandidates {
    /// The number of pairs of a partition and a broker that one pass may examine.
    private static final int MAX_PAIRS = 1_500_000;

    private static final int MAX_SAMPLE = 30_000;

    /// A partition is significant from this fraction of a broker's bytes or write rate.
    private static final double SIGNIFICANT = 0.01;

    /// The sample changes this often, so that plans in between agree with each other.
    private static final long SAMPLE_MS = 10 * 60_000;

    /// In an order that is unrelated to topics.
    final int[] partitions;

    /// The number of moves at which the search ends. Only a part of a sample may move, or the
    /// search would have no choice.
    final int maxMoves;

    /// @param brokers at least one
    EveningCandidates(Draft draft, List<ProjectedBroker> brokers) {
        PartitionTable table = draft.partitions;
        ProjectedBroker any = brokers.getFirst();
        int[] movable = table.all().filter(draft.rules::mayEvenOutAfterRest).toArray();
        int size = Math.min(MAX_SAMPLE, MAX_PAIRS / brokers.size());
        double share = (double) size / movable.length;
        long salt = share >= 1 ? 0 : draft.cluster.input.nowMs() / SAMPLE_MS;
        int[] selected =
                Arrays.stream(movable)
                        .filter(each ->
                                scramble(each, salt + 1) < share
                                        || any.bytes.fraction(table.bytes(each)) >= SIGNIFICANT
                                        || any.writes.fraction(table.writeRate[each])
                                                >= SIGNIFICANT)
                        .toArray();
        partitions = PartitionTable.descending(selected, each -> scramble(each, salt));
        maxMoves = share >= 1 ? Schedule.MAX_LATER : size / 3;
    }

    /// Returns a hash between 0 and 1. Source of the multiplier: Fibonacci hashing, Knuth, TAOCP
    /// volume 3, section 6.4.
    private static double scramble(int partition, long salt) {
        long hash = (partition + (salt << 32)) * 0x9E3779B97F4A7C15L;
        hash = (hash ^ (hash >>> 32)) * 0x9E3779B97F4A7C15L;
        return (hash >>> 11) * 0x1p-53;
    }
}
