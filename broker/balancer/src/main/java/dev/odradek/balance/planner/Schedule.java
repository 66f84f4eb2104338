package dev.odradek.balance.planner;

import dev.odradek.balance.Goal;
import dev.odradek.balance.Move;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.wire.codec.Uuid;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/// Turns the changes that goals make to the projection into moves, and decides which of them can
/// start now. Moves are added in order of importance, so the important ones get the free slots.
final class Schedule {
    /// Bounds the memory of a plan. The remaining moves appear in later plans.
    static final int MAX_LATER = 10_000;

    /// Bounds the leader changes that clients see at once.
    static final int MAX_READY_REORDERS = 200;

    final List<Move> ready = new ArrayList<>();
    final List<Move> later = new ArrayList<>();

    private final Projection cluster;
    private final PartitionTable partitions;
    private final MoveRules rules;
    private final MoveSlots slots;
    private final Obstacles obstacles;
    private int readyReorders;

    Schedule(Projection cluster, MoveRules rules, Obstacles obstacles) {
        this.cluster = cluster;
        this.rules = rules;
        this.obstacles = obstacles;
        partitions = cluster.partitions;
        slots =
                new MoveSlots(
                        cluster.input.image(),
                        cluster.input.conditions().paced(),
                        cluster.input.stuck());
        cluster.impaired.stream()
                .forEach(each -> slots.occupy(partitions.id(each), partitions.registration(each)));
        cluster.input.directoryMoves().forEach(slots::occupy);
    }

    int size() {
        return ready.size() + later.size();
    }

    boolean isFull() {
        return later.size() >= MAX_LATER;
    }

    boolean hasFreeSlot(Goal goal, ProjectedBroker broker) {
        return slots.isFree(goal, broker.id);
    }

    /// Whether the broker's slots may not become free for a long time.
    boolean isStalled(ProjectedBroker broker) {
        return slots.areStalled(broker.id);
    }

    /// Adds the move that gives the partition its projected replicas.
    ///
    /// @param copies the new replicas; none if only the order changes
    void reassign(Goal goal, int partition, List<Copy> copies, String reason) {
        rules.markPlanned(partition);
        if (isFull() && !copies.stream().allMatch(copy -> hasFreeSlot(goal, copy.target()))) {
            return;
        }
        PartitionRegistration registration = partitions.registration(partition);
        var from = new ArrayList<>(registration.replicas());
        from.removeAll(registration.removingReplicas());
        var to = Phrases.ids(cluster.replicas(partition));
        var directories = new TreeMap<Integer, Uuid>();
        for (Copy copy : copies) {
            if (copy.target().disks.acceptsDirectory() && copy.volumes().size() == 1) {
                directories.put(copy.target().id, directory(partition, copy));
            }
        }
        var change = new Move.Replicas(from, to, directories);
        List<Integer> removed = change.sources();
        if (goal != Goal.REBUILD
                && goal.compareTo(Goal.RACKS) <= 0
                && !registration.isReassigning()
                && slots.areStalled(registration, change.receivers(), removed)) {
            removed.forEach(id -> obstacles.block(goal, id, partition, Hindrance.STALLED));
        }
        add(goal, partition, change, copies, reason);
    }

    /// Adds a move between two directories of a broker.
    void relocate(int partition, Uuid from, Copy copy, String reason) {
        rules.markPlanned(partition);
        var change = new Move.Directory(copy.target().id, from, directory(partition, copy));
        add(Goal.DISKS, partition, change, List.of(copy), reason);
    }

    private Uuid directory(int partition, Copy copy) {
        return copy.volumes().getFirst().directoryFor(partitions.id(partition));
    }

    private void add(
            Goal goal, int partition, Move.Change change, List<Copy> copies, String reason) {
        PartitionRegistration registration = partitions.registration(partition);
        long size = partitions.sizeBytes[partition];
        long bytes =
                size == PartitionTable.UNKNOWN_SIZE && !copies.isEmpty()
                        ? -1
                        : size * copies.size();
        String topic = partitions.topicName(partitions.topicOf(partition));
        var move =
                new Move(
                        topic,
                        partitions.id(partition),
                        registration.partitionEpoch(),
                        change,
                        goal,
                        bytes,
                        reason);
        boolean isReorder = copies.isEmpty() && !registration.isReassigning();
        boolean isReady =
                isReorder
                        ? readyReorders++ < MAX_READY_REORDERS
                        : copies.stream().allMatch(Copy::fitsNow)
                                && slots.tryOccupy(move, registration);
        if (isReady) {
            copies.forEach(Copy::reserve);
            ready.add(move);
        } else if (!isFull()) {
            later.add(move);
        }
    }
}
