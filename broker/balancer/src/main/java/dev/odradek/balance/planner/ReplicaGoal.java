package dev.odradek.balance.planner;

import dev.odradek.balance.Goal;
import dev.odradek.balance.Obstacle;
import dev.odradek.balance.planner.TentativeMoves.Transfer;
import java.util.ArrayList;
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
/// later ones often make an earlier one unnecessary or misplaced, and [Pressure] steers it toward
/// the limits that are still exceeded. The planned moves together lower the sum of all penalties,
/// so they end (`BalancerRests`).
final class ReplicaGoal implements EvennessGoal {
    private static final double FIRST_THRESHOLD = 8;

    /// Below this gain per cost, a large partition would travel for a slight advantage.
    private static final double LAST_THRESHOLD = 0.002;

    /// Below this threshold the pressure is no longer adjusted, so that the search settles.
    private static final double SETTLING_THRESHOLD = 0.02;

    /// Below this threshold there is no pressure, so that the search ends on the plain penalties.
    private static final double PLAIN_THRESHOLD = 0.005;

    private static final double THRESHOLD_STEP = 0.7;
    private static final int PASSES_PER_THRESHOLD = 4;

    private record Found(List<Transfer> transfers, String reason) {}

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
        for (Transfer move : moves.takeBack()) {
            found.computeIfAbsent(move.partition(), _ -> new Found(new ArrayList<>(), reason(move)))
                    .transfers()
                    .add(move);
        }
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
        int waiting =
                (int) found.keySet().stream().filter(each -> !draft.rules.mayEvenOut(each)).count();
        var startable = new LinkedHashMap<Integer, List<Copy>>();
        for (Transfer move : startable()) {
            startable
                    .computeIfAbsent(move.partition(), _ -> new ArrayList<>())
                    .add(draft.placement.move(move.partition(), move.source(), move.target()));
        }
        found.forEach((partition, each) -> {
            List<Copy> copies = startable.get(partition);
            if (copies != null) {
                draft.schedule.reassign(Goal.REPLICAS, partition, copies, each.reason());
            }
        });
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
        for (Transfer move :
                found.values().stream().flatMap(each -> each.transfers().stream()).toList()) {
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
        var pressure = new Pressure(draft, brokers, spread, candidates.partitions);
        for (double threshold = FIRST_THRESHOLD;
                threshold >= LAST_THRESHOLD && moves.size() < candidates.maxMoves && !isEven();
                threshold *= THRESHOLD_STEP) {
            passes(candidates, threshold, pressure);
            // Scaling the pressure with the threshold keeps the price of each limit in bytes.
            pressure.scale(threshold > PLAIN_THRESHOLD ? THRESHOLD_STEP : 0);
        }
        pressure.scale(0);
        if (moves.size() >= candidates.maxMoves) {
            return false;
        }
        if (isEven()) {
            return true;
        }
        var exchanges = new Exchanges(draft, brokers, spread, moves, candidates.partitions);
        boolean hasChanged = true;
        while (hasChanged && !isEven()) {
            hasChanged = exchanges.makeOne(LAST_THRESHOLD);
        }
        return true;
    }

    private void passes(EveningCandidates candidates, double threshold, Pressure pressure) {
        boolean isSettling = threshold <= SETTLING_THRESHOLD;
        for (int pass = 0; pass < PASSES_PER_THRESHOLD; pass++) {
            boolean hasChanged = pass(candidates, threshold);
            if (isSettling ? !hasChanged : isEven()) {
                return;
            }
            if (!isSettling) {
                pressure.adjust();
            }
        }
    }

    /// Returns whether any move has changed.
    private boolean pass(EveningCandidates candidates, double threshold) {
        boolean hasChanged = false;
        for (int i = 0;
                i < candidates.partitions.length && moves.size() < candidates.maxMoves;
                i++) {
            int partition = candidates.partitions[i];
            hasChanged |= moves.revise(partition, () -> bestMove(partition, threshold));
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
