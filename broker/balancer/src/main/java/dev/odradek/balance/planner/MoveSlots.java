package dev.odradek.balance.planner;

import dev.odradek.balance.Goal;
import dev.odradek.balance.Move;
import dev.odradek.balance.RunningDirectoryMove;
import dev.odradek.balance.StuckMoves;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.wire.PartitionId;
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
///
/// A move is stalled if it is [stuck][StuckMoves] or only waits for fenced brokers. It copies
/// nothing meanwhile, so a rebuild may use its slots. One more slot is kept for a
/// [prerequisite][Move#isPrerequisite()], because the moves that wait for it may hold all others.
public final class MoveSlots {
    public static final int PER_BROKER = 4;

    private final ClusterImage image;
    private final Set<Integer> paced;
    private final StuckMoves stuck;
    private final Map<Integer, Integer> used = new HashMap<>();

    /// The part of `used` that stalled reassignments hold.
    private final Map<Integer, Integer> stalled = new HashMap<>();

    private int unpaced;

    /// The part of `unpaced` that is stuck.
    private int stuckUnpaced;

    /// Starts with all slots free.
    ///
    /// @param paced see [BrokerConditions#paced()]
    public MoveSlots(ClusterImage image, Set<Integer> paced, StuckMoves stuck) {
        this.image = image;
        this.paced = paced;
        this.stuck = stuck;
    }

    /// Counts the reassignment of `partition`, if one is running.
    public void occupy(PartitionId id, PartitionRegistration partition) {
        ends(partition).forEach(this::take);
        countIfStalled(id, partition, 1);
        unpaced += isUnpaced(partition) ? 1 : 0;
    }

    public void occupy(RunningDirectoryMove move) {
        take(move.brokerId());
        if (stuck.isStuck(move.partition(), move.brokerId())) {
            stalled.merge(move.brokerId(), 1, Integer::sum);
        }
    }

    /// Takes the slots for `move` if all of them are free.
    public boolean tryOccupy(Move move) {
        var partition = image.topics().partition(move.partition());
        return partition != null && tryOccupy(move, partition);
    }

    boolean tryOccupy(Move move, PartitionRegistration partition) {
        return switch (move.change()) {
            case Move.Directory directory -> tryTake(move, List.of(directory.brokerId()), false);
            case Move.Replicas replicas -> tryOccupy(move, partition, replicas.to());
        };
    }

    private boolean tryOccupy(Move move, PartitionRegistration partition, List<Integer> target) {
        var added = target.stream().filter(id -> !partition.replicas().contains(id)).toList();
        var removed = partition.replicas().stream().filter(id -> !target.contains(id)).toList();
        // A running reassignment already has the slots of its sources.
        boolean isTaken =
                tryTake(
                        move,
                        partition.isReassigning() ? added : ends(partition, added, removed),
                        isUnpaced(partition, added, removed) && !isUnpaced(partition));
        if (isTaken) {
            // A stalled reassignment resumes when it is redirected.
            countIfStalled(move.partition(), partition, -1);
        }
        return isTaken;
    }

    /// Whether the broker can take part in another move for `goal`.
    boolean isFree(Goal goal, int brokerId) {
        return count(goal, brokerId) < PER_BROKER;
    }

    private int count(Goal goal, int brokerId) {
        int ignored = goal == Goal.REBUILD ? stalled.getOrDefault(brokerId, 0) : 0;
        return used.getOrDefault(brokerId, 0) - ignored;
    }

    /// Whether stalled reassignments hold all slots of a broker that a new reassignment needs.
    boolean areStalled(
            PartitionRegistration partition, List<Integer> added, List<Integer> removed) {
        return ends(partition, added, removed).stream().anyMatch(this::areStalled);
    }

    boolean areStalled(int brokerId) {
        return stalled.getOrDefault(brokerId, 0) >= PER_BROKER;
    }

    private boolean tryTake(Move move, List<Integer> ends, boolean isUnpaced) {
        int spare = move.isPrerequisite() ? 1 : 0;
        int ignored = move.goal() == Goal.REBUILD ? stuckUnpaced : 0;
        if ((isUnpaced && unpaced - ignored > spare)
                || ends.stream().anyMatch(id -> count(move.goal(), id) >= PER_BROKER + spare)) {
            return false;
        }
        ends.forEach(this::take);
        unpaced += isUnpaced ? 1 : 0;
        return true;
    }

    private void take(int brokerId) {
        used.merge(brokerId, 1, Integer::sum);
    }

    private void countIfStalled(PartitionId partition, PartitionRegistration running, int delta) {
        List<Integer> adding = running.addingReplicas();
        boolean isStuck = running.replicas().stream().anyMatch(id -> stuck.isStuck(partition, id));
        boolean awaitsFenced =
                adding.stream().anyMatch(this::isGone)
                        && adding.stream().allMatch(id -> isGone(id) || running.isr().contains(id));
        stuckUnpaced += isStuck && isUnpaced(running) ? delta : 0;
        if (isStuck || awaitsFenced) {
            ends(running).forEach(id -> stalled.merge(id, delta, Integer::sum));
        }
    }

    private boolean isGone(int brokerId) {
        return ProjectedBroker.isGone(image.broker(brokerId));
    }

    private List<Integer> ends(PartitionRegistration running) {
        return ends(running, running.addingReplicas(), running.removingReplicas());
    }

    private List<Integer> ends(
            PartitionRegistration partition, List<Integer> added, List<Integer> removed) {
        var ends = new ArrayList<>(added);
        for (int id : removed) {
            int end = isGone(id) ? partition.leader() : id;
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
