package dev.odradek.balance;

import java.util.List;
import java.util.stream.IntStream;

/// Rates, checks and schedules the moves of [Goal#REPLICAS]. An exchange is a pair of opposite
/// moves between two brokers.
final class EveningMoves {
    /// A move must gain this much more than it loses on another broker or measure. Otherwise a
    /// large partition would travel for a slight advantage.
    private static final double LOSS_WEIGHT = 1.1;

    private final Draft draft;
    private final PartitionTable partitions;

    EveningMoves(Draft draft) {
        this.draft = draft;
        partitions = draft.partitions;
    }

    /// Returns by how much the move lowers the sum of the penalties.
    double gain(int partition, ProjectedBroker source, ProjectedBroker target) {
        return gain(source, target, partitions.bytes(partition), partitions.writeRate[partition])
                + gain(source.replicas, -1)
                + gain(target.replicas, 1);
    }

    /// Returns the gain if `other` moves from `target` to `source` in exchange.
    double gain(int partition, ProjectedBroker source, ProjectedBroker target, int other) {
        return gain(
                source,
                target,
                partitions.bytes(partition) - partitions.bytes(other),
                partitions.writeRate[partition] - partitions.writeRate[other]);
    }

    private static double gain(
            ProjectedBroker source, ProjectedBroker target, double bytes, double writes) {
        return gain(source.bytes, -bytes)
                + gain(target.bytes, bytes)
                + gain(source.writes, -writes)
                + gain(target.writes, writes);
    }

    private static double gain(Share share, double delta) {
        double gain = share.penalty(0) - share.penalty(delta);
        return gain < 0 ? gain * LOSS_WEIGHT : gain;
    }

    /// Whether [MoveRules] allow the move, apart from its effect on leaders.
    boolean isPossible(int partition, ProjectedBroker source, ProjectedBroker target) {
        return draft.rules.check(Goal.REPLICAS, partition, source, target) == null;
    }

    boolean keepsLeadersEven(int partition, ProjectedBroker source, ProjectedBroker target) {
        return keepsLeadersEven(partition, source, target, 0);
    }

    /// Checks the exchange of `partition` for `other`.
    boolean keepLeadersEven(
            int partition, ProjectedBroker source, ProjectedBroker target, int other) {
        return keepsLeadersEven(partition, source, target, trafficLedBy(target, other))
                && keepsLeadersEven(other, target, source, trafficLedBy(source, partition));
    }

    /// A leadership that has to move with its replica must not overload the new leader.
    ///
    /// @param relief the leader traffic that `target` gives away at the same time
    private boolean keepsLeadersEven(
            int partition, ProjectedBroker source, ProjectedBroker target, double relief) {
        double traffic = trafficLedBy(source, partition);
        if (traffic == 0) {
            return true;
        }
        ProjectedBroker next = draft.placement.leaderAfter(partition, source, target);
        double added = traffic - (next.id == target.id ? relief : 0);
        return added <= 0
                || next.leadership.load + added
                        <= Math.max(next.leadership.highest(Share.START), source.leadership.load);
    }

    private double trafficLedBy(ProjectedBroker broker, int partition) {
        return draft.cluster.preferredLeader(partition).id == broker.id
                ? partitions.traffic(partition)
                : 0;
    }

    void move(int partition, ProjectedBroker source, ProjectedBroker target, String reason) {
        draft.schedule.reassign(
                Goal.REPLICAS,
                partition,
                List.of(draft.placement.move(partition, source, target)),
                reason);
    }

    void exchange(
            int partition,
            ProjectedBroker source,
            ProjectedBroker target,
            int other,
            String reason) {
        String because =
                reason + " Brokers " + source.id + " and " + target.id + " exchange two replicas.";
        move(partition, source, target, because);
        move(other, target, source, because);
    }

    /// Returns some partitions that can move from `source` to `target`.
    int[] candidates(MovableReplicas movable, ProjectedBroker source, ProjectedBroker target) {
        var visited = IntStream.builder();
        movable.visit(source, visited);
        return visited.build().filter(partition -> isPossible(partition, source, target)).toArray();
    }
}
