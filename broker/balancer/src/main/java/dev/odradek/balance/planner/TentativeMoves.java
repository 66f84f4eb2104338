package dev.odradek.balance.planner;

import dev.odradek.balance.Goal;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The moves of [Goal#REPLICAS] that are part of the projection, but may still be taken back. A
/// partition may have one [Transfer] for each replica.
final class TentativeMoves {
    /// The cost of any move, as a fraction of the mean partition size. Without it, the smallest
    /// partitions would always win, and many more would move.
    private static final double OVERHEAD = 0.1;

    /// The factor on the cost of a resting partition. It is cheaper to wait for such a partition
    /// than to make do with much larger ones, but not to wait for one of many similar partitions.
    private static final double WAITING = 1.3;

    record Transfer(int partition, ProjectedBroker source, ProjectedBroker target) {}

    private record Applied(Transfer transfer, Runnable undo) {}

    private final Draft draft;
    private final PartitionTable partitions;
    private final Map<Integer, List<Applied>> applied = new LinkedHashMap<>();

    TentativeMoves(Draft draft) {
        this.draft = draft;
        partitions = draft.partitions;
    }

    /// Returns the number of partitions that move.
    int size() {
        return applied.size();
    }

    boolean contains(int partition) {
        return applied.containsKey(partition);
    }

    /// Returns the cost of copying a replica, as a fraction of the cost of all replicas of an
    /// average broker.
    double cost(int partition, ProjectedBroker anyBroker) {
        double relativeSize = (partitions.bytes(partition) + 1) / (partitions.meanBytes + 1);
        double cost = anyBroker.replicas.fraction((relativeSize + OVERHEAD) / (1 + OVERHEAD));
        return draft.rules.isResting(partition) ? cost * WAITING : cost;
    }

    /// Whether [MoveRules] allow the move, apart from its effect on leaders. No replica moves
    /// twice, or to a broker that the partition is leaving.
    boolean isPossible(int partition, ProjectedBroker source, ProjectedBroker target) {
        List<Integer> current = partitions.registration(partition).replicas();
        return (!contains(partition)
                        || (current.contains(source.id) && !current.contains(target.id)))
                && draft.rules.check(Goal.REPLICAS, partition, source, target) == null;
    }

    /// Whether a leadership that has to move with its replica does not overload the new leader.
    ///
    /// @param relief the leader traffic that `target` gives away at the same time
    boolean keepsLeadersEven(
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

    double trafficLedBy(ProjectedBroker broker, int partition) {
        return draft.cluster.preferredLeader(partition).id == broker.id
                ? partitions.traffic(partition)
                : 0;
    }

    void apply(Transfer transfer) {
        var undo = draft.cluster.undoOfReplace(transfer.partition(), transfer.source());
        Copy copy =
                draft.placement.move(transfer.partition(), transfer.source(), transfer.target());
        applied.computeIfAbsent(transfer.partition(), _ -> new ArrayList<>())
                .add(new Applied(transfer, () -> undo.accept(copy)));
    }

    /// Takes back the partition's transfers, and applies those that `next` then returns, until it
    /// returns null. Their number grows by at most one, so that other partitions get their turn.
    ///
    /// @return whether the transfers have changed
    boolean revise(int partition, Supplier<@Nullable Transfer> next) {
        List<Transfer> old = takeBack(partition);
        for (int i = 0; i <= old.size(); i++) {
            Transfer transfer = next.get();
            if (transfer == null) {
                break;
            }
            apply(transfer);
        }
        return !old.equals(transfers(partition));
    }

    /// Takes back all transfers, and returns them partition by partition.
    List<Transfer> takeBack() {
        var transfers = new ArrayList<Transfer>();
        List.copyOf(applied.keySet()).forEach(partition -> transfers.addAll(takeBack(partition)));
        return transfers;
    }

    private List<Transfer> takeBack(int partition) {
        List<Transfer> transfers = transfers(partition);
        List<Applied> old = applied.remove(partition);
        if (old != null) {
            old.reversed().forEach(each -> each.undo().run());
        }
        return transfers;
    }

    private List<Transfer> transfers(int partition) {
        List<Applied> own = applied.get(partition);
        return own == null ? List.of() : own.stream().map(Applied::transfer).toList();
    }
}
