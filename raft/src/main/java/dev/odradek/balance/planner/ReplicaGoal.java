package dev.odradek.balance.planner;

import static java.util.Objects.requireNonNull;

import dev.odradek.balance.Goal;
import dev.odradek.balance.Obstacle;
import dev.odradek.balance.planner.TentativeMoves.Transfer;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Evens out disk usage, write rate and replica counts, and spreads each topic.
///
/// The gain of a move is the amount by which it lowers the penalties of [Share] and [TopicSpread].
/// The search is greedy: it accepts the moves whose gain per byte exceeds a threshold, and lowers
/// the threshold until the brokers are even. Each pass also revises the moves found so far, because
/// later ones often make an earlier one unnecessary or misplaced. The planned moves together lower
/// the sum of all penalties, so they end (`BalancerRests`).
final class ReplicaGoal implements EvennessGoal {
    private static final double FIRST_THRESHOLD = 8;

    /// Below this gain per cost, a large partition would travel for a slight advantage.
    private static final double LAST_THRESHOLD = 0.002;

    private static final double THRESHOLD_STEP = 0.7;
    private static final int PASSES_PER_THRESHOLD = 2;

    private record Found(Transfer move, String reason) {}

    private final Draft draft;
    private final Projection cluster;
    private final PartitionTable partitions;
    private final List<ProjectedBroker> brokers;
    private final TopicSpread spread;
    private final TentativeMoves moves;
    private final Map<Integer, Found> found = new LinkedHashMap<>();

    ReplicaGoal(Draft draft) {
        this.draft = draft;
        cluster = draft.cluster;
        partitions = draft.partitions;
        brokers = cluster.brokers(ProjectedBroker::mayReceive);
        spread = new TopicSpread(draft, brokers);
        moves = new TentativeMoves(draft);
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

    private boolean isEven() {
        return imbalance(Share.STOP) == null;
    }

    @Override
    public boolean startsAtOnce() {
        return brokers.stream().anyMatch(broker -> broker.hostedReplicas == 0);
    }

    /// Leaves the projection unchanged. [#schedule()] adds the moves to the plan.
    @Override
    public Outcome plan() {
        double penaltyBefore = penalty();
        boolean isComplete =
                !draft.schedule.isFull()
                        && (isEven() || search(new EveningCandidates(draft, brokers)));
        if (penalty() > penaltyBefore / 2 && !isEven()) {
            keepMovesThatHelpAlone();
        }
        var outcome = new Outcome(moves.size() > 0, isComplete, imbalance(Share.START));
        moves.takeBack()
                .forEach(move -> found.put(move.partition(), new Found(move, reason(move))));
        return outcome;
    }

    private double penalty() {
        return brokers.stream().mapToDouble(broker -> broker.penalty(0, 0, 0)).sum();
    }

    /// Only some moves of a plan start before the next plan is made. Where little can be gained,
    /// moves that depend on each other would leave something to repair each time, without end.
    private void keepMovesThatHelpAlone() {
        for (Transfer move : moves.takeBack()) {
            if (mayStart(move) && surplus(move) > 0) {
                moves.apply(move);
            }
        }
    }

    private boolean mayStart(Transfer move) {
        return draft.rules.mayEvenOut(move.partition())
                && moves.isPossible(move.partition(), move.source(), move.target());
    }

    /// Returns the amount by which the gain of a move exceeds the least that is worth its cost.
    private double surplus(Transfer move) {
        int partition = move.partition();
        var topic = spread.of(partitions.topicOf(partition));
        return gainOfLeaving(partition, topic, move.source())
                + gainOfJoining(partition, topic, move.target())
                - LAST_THRESHOLD * moves.cost(partition, move.source());
    }

    private double gainOfLeaving(int partition, TopicSpread.Spread topic, ProjectedBroker source) {
        return source.penalty(0, 0, 0)
                - source.penalty(-partitions.bytes(partition), -partitions.writeRate[partition], -1)
                + topic.gainOfLeaving(source);
    }

    private double gainOfJoining(int partition, TopicSpread.Spread topic, ProjectedBroker target) {
        return target.penalty(0, 0, 0)
                - target.penalty(partitions.bytes(partition), partitions.writeRate[partition], 1)
                + topic.gainOfJoining(target);
    }

    /// Whether [#plan()] has found a move for the partition.
    boolean wants(int partition) {
        return found.containsKey(partition);
    }

    /// Schedules the moves that were found, except those of partitions that have to rest.
    void schedule() {
        List<Transfer> startable = startable();
        for (Transfer move : startable) {
            Copy copy = draft.placement.move(move.partition(), move.source(), move.target());
            String reason = requireNonNull(found.get(move.partition())).reason();
            draft.schedule.reassign(Goal.REPLICAS, move.partition(), List.of(copy), reason);
        }
        int waiting =
                (int) found.keySet().stream().filter(each -> !draft.rules.mayEvenOut(each)).count()
                        - startable.size();
        if (waiting > 0) {
            String explanation =
                    "Further moves wait for "
                            + Phrases.count(waiting, "partition")
                            + ", because a partition is balanced at most once an hour.";
            draft.obstacles.add(new Obstacle(Goal.REPLICAS, -1, waiting, false, explanation));
        }
    }

    /// Returns the moves that need not wait, unless they only help together with those that must. A
    /// later plan might otherwise reverse them, and so on every hour.
    private List<Transfer> startable() {
        double surplus = 0;
        for (Found each : found.values()) {
            Transfer move = each.move();
            if (mayStart(move)) {
                surplus += surplus(move);
                moves.apply(move);
            }
        }
        List<Transfer> startable = moves.takeBack();
        return surplus > 0 ? startable : List.of();
    }

    /// Returns false if the search stopped at the limit on moves.
    private boolean search(EveningCandidates candidates) {
        for (double threshold = FIRST_THRESHOLD;
                threshold >= LAST_THRESHOLD;
                threshold *= THRESHOLD_STEP) {
            boolean hasChanged = true;
            for (int pass = 0; pass < PASSES_PER_THRESHOLD && hasChanged; pass++) {
                hasChanged = pass(candidates, threshold);
            }
            if (moves.size() >= candidates.maxMoves) {
                return false;
            }
            if (isEven()) {
                return true;
            }
        }
        var exchanges = new Exchanges(draft, brokers, spread, moves, candidates.partitions);
        boolean hasChanged = true;
        while (hasChanged && !isEven()) {
            hasChanged = exchanges.makeOne(LAST_THRESHOLD);
        }
        return true;
    }

    /// Returns whether any move has changed.
    private boolean pass(EveningCandidates candidates, double threshold) {
        boolean hasChanged = false;
        for (int i = 0;
                i < candidates.partitions.length && moves.size() < candidates.maxMoves;
                i++) {
            hasChanged |= moves.revise(candidates.partitions[i], each -> bestMove(each, threshold));
        }
        return hasChanged;
    }

    /// Returns the partition's move with the greatest gain, or null if none is worth its cost.
    private @Nullable Transfer bestMove(int partition, double threshold) {

        var topic = spread.of(partitions.topicOf(partition));
        int start = cluster.start(partition);
        var leavingGains = new double[cluster.end(partition) - start];
        double bestLeavingGain = Double.NEGATIVE_INFINITY;
        for (int i = 0; i < leavingGains.length; i++) {
            ProjectedBroker source = cluster.brokerAt(start + i);
            leavingGains[i] =
                    source.mayReceive()
                            ? gainOfLeaving(partition, topic, source)
                            : Double.NEGATIVE_INFINITY;
            bestLeavingGain = Math.max(bestLeavingGain, leavingGains[i]);
        }
        Transfer best = null;
        double bestGain = threshold * moves.cost(partition, brokers.getFirst());
        for (ProjectedBroker target : brokers) {
            if (bestLeavingGain + target.penalty(0, 0, 0) <= bestGain) {
                continue;
            }
            double joiningGain = gainOfJoining(partition, topic, target);
            for (int i = 0; i < leavingGains.length; i++) {
                ProjectedBroker source = cluster.brokerAt(start + i);
                if (leavingGains[i] + joiningGain > bestGain
                        && moves.isPossible(partition, source, target)
                        && moves.keepsLeadersEven(partition, source, target, 0)) {
                    best = new Transfer(partition, source, target);
                    bestGain = leavingGains[i] + joiningGain;
                }
            }
        }
        return best;
    }

    /// Describes the worst share that the move improves, or else its topic.
    private String reason(Transfer move) {
        int topic = partitions.topicOf(move.partition());
        return Stream.concat(
                        move.source().replicaShares.stream().filter(share -> share.isHigh(0)),
                        move.target().replicaShares.stream().filter(share -> share.isLow(0)))
                .max(Comparator.comparingDouble(share -> share.penalty(0)))
                .map(Share::describe)
                .orElseGet(() ->
                        spread.of(topic).isCrowded(move.source())
                                ? spread.describe(topic, move.source())
                                : "This keeps brokers "
                                        + move.source().id
                                        + " and "
                                        + move.target().id
                                        + " even while other replicas move.");
    }
}
