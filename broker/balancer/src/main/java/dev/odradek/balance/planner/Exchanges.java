package dev.odradek.balance.planner;

import dev.odradek.balance.planner.TentativeMoves.Transfer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Finds pairs of opposite moves between two brokers. They help where any single move would upset
/// another measure, as in a cluster with few partitions.
final class Exchanges {
    /// The number of each broker's replicas that are paired with those of another broker.
    private static final int WINDOW = 100;

    /// Bounds the time of one plan.
    private static final long MAX_PAIRS = 5_000_000;

    /// A replica that can move, and the gain for the spread of its topic.
    private record Offer(Transfer transfer, double spreadGain, double cost) {}

    private final Projection cluster;
    private final PartitionTable partitions;
    private final List<ProjectedBroker> brokers;
    private final TopicSpread spread;
    private final TentativeMoves moves;
    private final Map<ProjectedBroker, List<Integer>> hosted = new HashMap<>();
    private long pairs;

    Exchanges(
            Draft draft,
            List<ProjectedBroker> brokers,
            TopicSpread spread,
            TentativeMoves moves,
            int[] candidates) {
        cluster = draft.cluster;
        partitions = draft.partitions;
        this.brokers = brokers;
        this.spread = spread;
        this.moves = moves;
        for (int partition : candidates) {
            for (ProjectedBroker broker : cluster.replicas(partition)) {
                hosted.computeIfAbsent(broker, _ -> new ArrayList<>()).add(partition);
            }
        }
    }

    /// Makes an exchange whose gain per cost exceeds `threshold`, for the worst broker that has
    /// one.
    ///
    /// @return false if there is none, or the search has taken too long
    boolean makeOne(double threshold) {
        var worstFirst =
                brokers.stream()
                        .sorted(Comparator.comparingDouble(broker -> -broker.penalty(0, 0, 0)))
                        .toList();
        for (int i = 0; i < worstFirst.size(); i++) {
            for (int j = worstFirst.size() - 1; j > i && pairs < MAX_PAIRS; j--) {
                if (exchange(worstFirst.get(i), worstFirst.get(j), threshold)) {
                    return true;
                }
            }
        }
        return false;
    }

    private boolean exchange(ProjectedBroker first, ProjectedBroker second, double threshold) {
        double penalty = first.penalty(0, 0, 0) + second.penalty(0, 0, 0);
        List<Offer> given = offers(first, second);
        List<Offer> taken = offers(second, first);
        List<Offer> best = List.of();
        double bestRatio = threshold;
        for (Offer one : given) {
            pairs += taken.size();
            for (Offer other : taken) {
                double ratio = (penalty - penaltyAfter(one, other)) / (one.cost() + other.cost());
                if (ratio > bestRatio
                        && keepsLeadersEven(one, other)
                        && keepsLeadersEven(other, one)) {
                    best = List.of(one, other);
                    bestRatio = ratio;
                }
            }
        }
        best.forEach(offer -> moves.apply(offer.transfer()));
        return !best.isEmpty();
    }

    private List<Offer> offers(ProjectedBroker source, ProjectedBroker target) {
        var offers = new ArrayList<Offer>();
        for (int partition : hosted.getOrDefault(source, List.of())) {
            // Checking a move takes about as long as rating ten pairs.
            pairs += 10;
            if (!moves.contains(partition) && moves.isPossible(partition, source, target)) {
                var topic = spread.of(partitions.topicOf(partition));
                offers.add(
                        new Offer(
                                new Transfer(partition, source, target),
                                topic.gainOfLeaving(source) + topic.gainOfJoining(target),
                                moves.cost(partition, source)));
                if (offers.size() == WINDOW) {
                    break;
                }
            }
        }
        return offers;
    }

    /// Returns the penalty of both brokers after the exchange, less the gain for the topics.
    private double penaltyAfter(Offer one, Offer other) {
        int given = one.transfer().partition();
        int taken = other.transfer().partition();
        double bytes = partitions.bytes(given) - partitions.bytes(taken);
        double writes = partitions.writeRate[given] - partitions.writeRate[taken];
        boolean isOneTopic = partitions.topicOf(given) == partitions.topicOf(taken);
        return one.transfer().source().penalty(-bytes, -writes, 0)
                + one.transfer().target().penalty(bytes, writes, 0)
                - (isOneTopic ? 0 : one.spreadGain() + other.spreadGain());
    }

    private boolean keepsLeadersEven(Offer offer, Offer opposite) {
        Transfer move = offer.transfer();
        double relief = moves.trafficLedBy(move.target(), opposite.transfer().partition());
        return moves.keepsLeadersEven(move.partition(), move.source(), move.target(), relief);
    }
}
