package dev.odradek.balance;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Evens out disk usage, write rate and replica counts, and then spreads each topic.
///
/// The search is greedy. It takes the broker with the highest [Share#penalty], and makes the move
/// to or from it with the greatest gain per byte. Every move lowers the sum of all penalties, so
/// the moves end.
final class ReplicaGoal implements EvennessGoal {
    /// The number of brokers that are compared as the other end, once one of them has a move.
    private static final int PARTNERS = 4;

    /// The cost of any move, as a fraction of the mean partition size. Without it, the smallest
    /// partitions would always win, and many more would move.
    private static final double OVERHEAD = 0.5;

    /// Gains below this are rounding errors.
    private static final double MIN_GAIN = 1e-9;

    /// The bonus for a move that spreads its topic, which decides between similar moves.
    private static final double SPREAD_BONUS = 0.05;

    /// The loss of a move that crowds its topic on the target, in replicas. It cancels the gain of
    /// a move that only evens out counts.
    private static final double CROWDING_LOSS = 2;

    private record Candidate(
            int partition, ProjectedBroker source, ProjectedBroker target, double score) {}

    private final Draft draft;
    private final PartitionTable partitions;
    private final List<ProjectedBroker> brokers;
    private final EveningMoves moves;
    private final TopicSpread spread;
    private @Nullable Candidate best;

    ReplicaGoal(Draft draft) {
        this.draft = draft;
        partitions = draft.partitions;
        brokers = draft.cluster.brokers(ProjectedBroker::mayReceive);
        moves = new EveningMoves(draft);
        spread = new TopicSpread(draft, brokers, moves);
        FairShares.ofReplicas(brokers);
    }

    @Override
    public @Nullable String imbalance(double tolerance) {
        String worst =
                EvennessGoal.worst(
                        brokers.stream().flatMap(broker -> broker.replicaShares.stream()),
                        tolerance);
        return worst != null ? worst : spread.imbalance();
    }

    @Override
    public boolean startsAtOnce() {
        return brokers.stream().anyMatch(broker -> broker.hostedReplicas == 0);
    }

    @Override
    public void plan() {
        if (draft.schedule.isFull() || imbalance(Share.STOP) == null) {
            return;
        }
        var movable = new MovableReplicas(draft.cluster, draft.rules);
        boolean hasProgress = true;
        while (hasProgress) {
            hasProgress = sweep(movable, this::move) || sweep(movable, this::exchange);
        }
        spread.plan(movable);
    }

    /// Improves the worst broker until each one is even or has been found without a move.
    ///
    /// @return whether any broker has improved
    private boolean sweep(
            MovableReplicas movable, BiPredicate<ProjectedBroker, MovableReplicas> improve) {
        boolean hasProgress = false;
        var open = new ArrayList<>(brokers);
        while (!open.isEmpty() && !draft.schedule.isFull() && !movable.isExhausted()) {
            ProjectedBroker worst =
                    Collections.max(open, Comparator.comparingDouble(ReplicaGoal::penalty));
            if (penalty(worst) == 0) {
                break;
            }
            if (improve.test(worst, movable)) {
                hasProgress = true;
            } else {
                open.remove(worst);
            }
        }
        return hasProgress;
    }

    private static double penalty(ProjectedBroker broker) {
        return broker.bytes.penalty(0) + broker.writes.penalty(0) + broker.replicas.penalty(0);
    }

    private static Share worstShare(ProjectedBroker broker) {
        return Collections.max(
                broker.replicaShares, Comparator.comparingDouble(each -> each.penalty(0)));
    }

    /// Returns the other brokers, first those that deviate in the opposite direction.
    private List<ProjectedBroker> partners(ProjectedBroker broker) {
        Share share = worstShare(broker);
        int measure = broker.replicaShares.indexOf(share);
        double sign = Math.signum(share.deviation());
        var partners = new ArrayList<>(brokers);
        partners.remove(broker);
        partners.sort(
                Comparator.comparingDouble(
                        each -> sign * each.replicaShares.get(measure).deviation()));
        return partners;
    }

    private double cost(int partition) {
        return partitions.bytes(partition) + OVERHEAD * partitions.meanBytes + 1;
    }

    private boolean move(ProjectedBroker broker, MovableReplicas movable) {
        List<ProjectedBroker> partners = partners(broker);
        best = null;
        for (int i = 0, compared = 0; i < partners.size() && compared < PARTNERS; i++) {
            search(broker, partners.get(i), movable);
            search(partners.get(i), broker, movable);
            compared += best == null ? 0 : 1;
        }
        if (best == null) {
            return false;
        }
        moves.move(best.partition(), best.source(), best.target(), reason(best));
        return true;
    }

    private void search(ProjectedBroker source, ProjectedBroker target, MovableReplicas movable) {
        if (source.replicaShares.stream().anyMatch(share -> share.isHigh(0))
                || target.replicaShares.stream().anyMatch(share -> share.isLow(0))) {
            movable.visit(source, partition -> consider(partition, source, target));
        }
    }

    private void consider(int partition, ProjectedBroker source, ProjectedBroker target) {

        double gain = moves.gain(partition, source, target);
        double cost = cost(partition);
        double toBeat = best == null ? 0 : best.score();
        if (gain < MIN_GAIN
                || gain * (1 + SPREAD_BONUS) / cost <= toBeat
                || !moves.isPossible(partition, source, target)
                || !moves.keepsLeadersEven(partition, source, target)) {
            return;
        }
        TopicCounts counts = draft.cluster.topicCounts;
        int topic = partitions.topicOf(partition);
        int onSource = counts.on(topic, source);
        int onTarget = counts.on(topic, target);
        if (onTarget >= onSource && onTarget >= counts.limit(topic, brokers.size())) {
            gain -= target.replicas.fraction(CROWDING_LOSS);
        }
        double score =
                gain * (1 + SPREAD_BONUS * (onSource - onTarget) / (onSource + onTarget)) / cost;
        if (gain >= MIN_GAIN && score > toBeat) {
            best = new Candidate(partition, source, target, score);
        }
    }

    /// Exchanges two replicas, which helps where any single move would upset another measure.
    private boolean exchange(ProjectedBroker broker, MovableReplicas movable) {
        int compared = 0;
        for (ProjectedBroker partner : partners(broker)) {
            int[] given = moves.candidates(movable, broker, partner);
            int[] taken = moves.candidates(movable, partner, broker);
            movable.charge(given.length * taken.length);
            if (exchange(broker, given, partner, taken)) {
                return true;
            }
            if (given.length > 0 && taken.length > 0 && ++compared == PARTNERS) {
                break;
            }
        }
        return false;
    }

    private boolean exchange(
            ProjectedBroker broker, int[] given, ProjectedBroker partner, int[] taken) {
        int bestGiven = -1;
        int bestTaken = -1;
        double bestScore = 0;
        for (int partition : given) {
            for (int other : taken) {
                double gain = moves.gain(partition, broker, partner, other);
                double score = gain / (cost(partition) + cost(other));
                if (gain >= MIN_GAIN
                        && score > bestScore
                        && moves.keepLeadersEven(partition, broker, partner, other)) {
                    bestGiven = partition;
                    bestTaken = other;
                    bestScore = score;
                }
            }
        }
        if (bestGiven >= 0) {
            moves.exchange(bestGiven, broker, partner, bestTaken, worstShare(broker).describe());
        }
        return bestGiven >= 0;
    }

    /// Describes the worst share that the move improves.
    private static String reason(Candidate move) {
        return Stream.concat(
                        move.source().replicaShares.stream().filter(share -> share.isHigh(0)),
                        move.target().replicaShares.stream().filter(share -> share.isLow(0)))
                .max(Comparator.comparingDouble(share -> share.penalty(0)))
                .orElseThrow()
                .describe();
    }
}
