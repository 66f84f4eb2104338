package dev.odradek.controller.balance;

import dev.odradek.balance.Goal;
import dev.odradek.balance.Move;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.wire.PartitionId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/// The order in which waiting moves are offered the free slots.
///
/// Copies from one leader, or to one target, share that broker's pace. A drain whose four copies
/// have the same target is therefore no faster than one with a single copy. So among equally urgent
/// moves that rebuild or drain, the one whose leader and target are least busy comes first, and
/// then the one whose brokers have the most left to copy, since they would finish last. The moves
/// of other goals keep the order of the plan.
final class StartOrder {
    /// The copies that one broker sends, or those that it receives.
    private static final class Lane {
        int running;
        long waitingBytes;
    }

    /// @param urgency lower for more urgent moves of the same goal
    /// @param running the copies that were in `lanes` when the entry was queued
    private record Entry(
            Move move, int urgency, List<Lane> lanes, int running, long waitingBytes, int position)
            implements Comparable<Entry> {
        Entry updated() {
            int nowRunning = 0;
            long nowWaitingBytes = 0;
            for (Lane lane : lanes) {
                nowRunning += lane.running;
                nowWaitingBytes += lane.waitingBytes;
            }
            return new Entry(move, urgency, lanes, nowRunning, nowWaitingBytes, position);
        }

        @Override
        public int compareTo(Entry other) {
            int order = move.goal().compareTo(other.move.goal());
            order = order != 0 ? order : Integer.compare(urgency, other.urgency);
            order = order != 0 ? order : Integer.compare(running, other.running);
            order = order != 0 ? order : Long.compare(other.waitingBytes, waitingBytes);
            return order != 0 ? order : Integer.compare(position, other.position);
        }
    }

    private final ClusterImage image;
    private final Map<Integer, Lane> sending = new HashMap<>();
    private final Map<Integer, Lane> receiving = new HashMap<>();
    private final PriorityQueue<Entry> queue = new PriorityQueue<>();

    /// @param reassigning the partitions whose copies are running
    /// @param waiting the moves in the order of the plan; those of deleted partitions are skipped
    StartOrder(ClusterImage image, Collection<PartitionId> reassigning, Collection<Move> waiting) {
        this.image = image;
        for (PartitionId id : reassigning) {
            PartitionRegistration partition = partition(id);
            if (partition != null) {
                countRunning(partition, partition.addingReplicas());
            }
        }
        var entries = new ArrayList<Entry>();
        for (Move move : waiting) {
            PartitionRegistration partition = partition(move.partition());
            if (partition != null) {
                entries.add(entry(move, partition, entries.size()));
            }
        }
        for (Entry entry : entries) {
            queue.add(entry.updated());
        }
    }

    private Entry entry(Move move, PartitionRegistration partition, int position) {
        List<Integer> targets = move.change().receivers();
        boolean empties = move.goal() == Goal.REBUILD || move.goal() == Goal.DRAIN;
        // Leader changes and redirections come before new copies, as they do in the plan.
        if (!empties || targets.isEmpty() || partition.isReassigning()) {
            return new Entry(move, 0, List.of(), 0, 0, position);
        }
        List<Lane> lanes = lanes(partition, targets);
        for (Lane lane : lanes) {
            // Moves of unknown size are merely counted.
            lane.waitingBytes += Math.max(1, move.bytes() / targets.size());
        }
        int urgency = move.goal() == Goal.REBUILD ? partition.isr().size() : 1;
        return new Entry(move, move.isPrerequisite() ? 0 : urgency, lanes, 0, 0, position);
    }

    /// Removes and returns the next move, or null if none is left.
    @Nullable Move poll() {
        // Starts only make lanes busier, so an entry that is still up to date is the best one.
        for (Entry entry = queue.poll(); entry != null; entry = queue.poll()) {
            Entry updated = entry.updated();
            if (updated.running() == entry.running()) {
                return entry.move();
            }
            queue.add(updated);
        }
        return null;
    }

    /// Notes that a move from [#poll()] starts.
    void onStart(Move move) {
        PartitionRegistration partition = partition(move.partition());
        if (partition != null && move.change() instanceof Move.Replicas replicas) {
            countRunning(partition, replicas.receivers());
        }
    }

    private void countRunning(PartitionRegistration partition, List<Integer> targets) {
        for (Lane lane : lanes(partition, targets)) {
            lane.running++;
        }
    }

    private List<Lane> lanes(PartitionRegistration partition, List<Integer> targets) {
        var lanes = new ArrayList<Lane>();
        for (int target : targets) {
            lanes.add(lane(sending, partition.leader()));
            lanes.add(lane(receiving, target));
        }
        return lanes;
    }

    private static Lane lane(Map<Integer, Lane> lanes, int brokerId) {
        return lanes.computeIfAbsent(brokerId, _ -> new Lane());
    }

    private @Nullable PartitionRegistration partition(PartitionId id) {
        return image.topics().partition(id);
    }
}
