package dev.odradek.balance.planner;

import dev.odradek.balance.Move;
import dev.odradek.balance.RunningDirectoryMove;
import dev.odradek.metadata.BrokerRegistration;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.PartitionRegistration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Limits the number of simultaneous moves (`MovesArePaced`).
///
/// A reassignment takes a slot on each broker that it adds or removes. A fenced or unregistered
/// broker does no work, so the partition's leader takes its place. A directory move takes one slot,
/// and a new replica order none. Copies between two Apache Kafka brokers cannot be paced, so only
/// one of them runs in the whole cluster.
public final class MoveSlots {
    public static final int PER_BROKER = 4;

    private final ClusterImage image;
    private final Set<Integer> paced;
    private final Map<Integer, Integer> used = new HashMap<>();
    private int unpaced;

    /// Starts with all slots free.
    ///
    /// @param paced see [BrokerConditions#paced()]
    public MoveSlots(ClusterImage image, Set<Integer> paced) {
        this.image = image;
        this.paced = paced;
    }

    /// Counts the reassignment of `partition`, if one is running.
    public void occupy(PartitionRegistration partition) {
        ends(partition, partition.addingReplicas(), partition.removingReplicas())
                .forEach(this::take);
        unpaced += isUnpaced(partition) ? 1 : 0;
    }

    public void occupy(RunningDirectoryMove move) {
        take(move.brokerId());
    }

    /// Takes the slots for `move` if all of them are free.
    public boolean tryOccupy(Move move) {
        var partition =
                image.topics().partition(move.partition().topicId(), move.partition().index());
        return partition != null && tryOccupy(partition, move.change());
    }

    boolean tryOccupy(PartitionRegistration partition, Move.Change change) {
        return switch (change) {
            case Move.Directory directory -> tryTake(List.of(directory.brokerId()), false);
            case Move.Replicas replicas -> tryOccupy(partition, replicas.to());
        };
    }

    private boolean tryOccupy(PartitionRegistration partition, List<Integer> target) {
        var added = target.stream().filter(id -> !partition.replicas().contains(id)).toList();
        var removed = partition.replicas().stream().filter(id -> !target.contains(id)).toList();
        // A running reassignment already has the slots of its sources.
        return tryTake(
                partition.isReassigning() ? added : ends(partition, added, removed),
                isUnpaced(partition, added, removed) && !isUnpaced(partition));
    }

    /// Whether the broker can take part in another move.
    boolean isFree(int brokerId) {
        return used.getOrDefault(brokerId, 0) < PER_BROKER;
    }

    /// Whether the brokers can take part in a new reassignment of the partition.
    boolean areFree(PartitionRegistration partition, List<Integer> added, List<Integer> removed) {
        return ends(partition, added, removed).stream().allMatch(this::isFree);
    }

    private boolean tryTake(List<Integer> ends, boolean isUnpaced) {
        if ((isUnpaced && unpaced > 0) || !ends.stream().allMatch(this::isFree)) {
            return false;
        }
        ends.forEach(this::take);
        unpaced += isUnpaced ? 1 : 0;
        return true;
    }

    private void take(int brokerId) {
        used.merge(brokerId, 1, Integer::sum);
    }

    private List<Integer> ends(
            PartitionRegistration partition, List<Integer> added, List<Integer> removed) {
        var ends = new ArrayList<>(added);
        for (int id : removed) {
            BrokerRegistration broker = image.broker(id);
            int end = broker == null || broker.fenced() ? partition.leader() : id;
            if (!ends.contains(end)) {
                ends.add(end);
            }
        }
        return ends;
    }

    private boolean isUnpaced(PartitionRegistration running) {
        return isUnpaced(running, running.addingReplicas(), running.removingReplicas());
    }

    private boolean isUnpaced(
            PartitionRegistration partition, List<Integer> added, List<Integer> removed) {
        return !paced.containsAll(added)
                && !(paced.contains(partition.leader()) && paced.containsAll(removed));
    }
}
