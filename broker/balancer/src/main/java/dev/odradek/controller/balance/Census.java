package dev.odradek.controller.balance;

import dev.odradek.balance.BrokerLoad;
import dev.odradek.balance.DirectoryLoad;
import dev.odradek.balance.Move;
import dev.odradek.balance.PlanInput;
import dev.odradek.balance.ReplicaLoad;
import dev.odradek.balance.RunningDirectoryMove;
import dev.odradek.balance.StuckMoves;
import dev.odradek.metadata.BrokerRegistration;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.metadata.TopicImage;
import dev.odradek.wire.PartitionId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Counts the replicas, leaders and running moves of a planner's input, in one pass over all
/// partitions.
final class Census {
    private final PlanInput input;
    private final Map<PartitionId, MoveLedger.Entry> ownMoves;
    private final Map<Integer, Tally> tallies = new HashMap<>();
    private final List<BalancerStatus.Running> running = new ArrayList<>();

    private static final class Tally {
        int replicas;
        int leaders;

        /// The bytes that the broker is receiving, or has received since it last measured its
        /// disks.
        long incomingBytes;
    }

    Census(PlanInput input, Map<PartitionId, MoveLedger.Entry> ownMoves) {
        this.input = input;
        this.ownMoves = ownMoves;
        for (TopicImage topic : input.image().topics().byName().values()) {
            topic.partitions().forEach((index, partition) -> count(topic, index, partition));
        }
        for (PartitionId id : input.memory().movedMs().keySet()) {
            var partition = input.image().topics().partition(id);
            if (partition != null && !partition.isReassigning()) {
                countIncoming(id, partition);
            }
        }
        input.directoryMoves().forEach(this::count);
    }

    private Tally tally(int brokerId) {
        return tallies.computeIfAbsent(brokerId, _ -> new Tally());
    }

    private void count(TopicImage topic, int index, PartitionRegistration partition) {
        partition.replicas().forEach(id -> tally(id).replicas++);
        tally(partition.leader()).leaders++;
        if (!partition.isReassigning()) {
            return;
        }
        var id = new PartitionId(topic.id(), index);
        countIncoming(id, partition);
        List<Integer> adding = partition.addingReplicas();
        long size = size(id, partition);
        long copied = 0;
        for (int brokerId : adding) {
            copied +=
                    partition.isr().contains(brokerId)
                            ? size
                            : Math.max(0, Math.min(size, size(id, brokerId)));
        }
        var original =
                partition.replicas().stream().filter(each -> !adding.contains(each)).toList();
        var change = new Move.Replicas(original, partition.targetReplicas());
        addRunning(topic.name(), id, change, size < 0 ? -1 : size * adding.size(), copied);
    }

    private void count(RunningDirectoryMove move) {
        TopicImage topic = input.image().topics().topic(move.partition().topicId());
        if (topic == null) {
            return;
        }
        long size = size(move.partition(), move.brokerId());
        tally(move.brokerId()).incomingBytes += Math.max(0, size);
        var change = new Move.Directory(move.brokerId(), move.from(), move.to());
        long copied = move.remainingBytes() < 0 ? 0 : size - move.remainingBytes();
        addRunning(topic.name(), move.partition(), change, size, copied);
    }

    private void addRunning(
            String topic, PartitionId id, Move.Change change, long totalBytes, long copiedBytes) {
        long copied = Math.max(0, copiedBytes);
        MoveLedger.Entry own = ownMoves.get(id);
        StuckMoves.Stall stall = input.stuck().stalls().get(id);
        running.add(
                own == null
                        ? new BalancerStatus.Running(
                                topic, id, change, null, "", totalBytes, copied, -1, stall)
                        : new BalancerStatus.Running(
                                topic,
                                id,
                                change,
                                own.move().goal(),
                                own.move().reason(),
                                totalBytes,
                                copied,
                                own.startedMs(),
                                stall));
    }

    private void countIncoming(PartitionId id, PartitionRegistration partition) {
        long size = Math.max(0, size(id, partition));
        for (int brokerId : partition.targetReplicas()) {
            tally(brokerId).incomingBytes += size - Math.max(0, size(id, brokerId));
        }
    }

    /// Returns the size of the largest replica, or -1 if none has been reported.
    private long size(PartitionId id, PartitionRegistration partition) {
        return partition.replicas().stream()
                .mapToLong(brokerId -> size(id, brokerId))
                .max()
                .orElse(-1);
    }

    private long size(PartitionId id, int brokerId) {
        BrokerLoad load = input.loads().get(brokerId);
        ReplicaLoad replica = load == null ? null : load.replicas().get(id);
        return replica == null ? -1 : replica.sizeBytes();
    }

    List<BalancerStatus.Running> running() {
        return running;
    }

    List<BalancerStatus.Broker> brokers() {
        return input.image().brokers().values().stream().map(this::describe).toList();
    }

    private BalancerStatus.Broker describe(BrokerRegistration broker) {
        int id = broker.id();
        BrokerLoad load = input.loads().get(id);
        return new BalancerStatus.Broker(
                id,
                broker.rack(),
                broker.fenced(),
                input.conditions().fencedSinceMs().getOrDefault(id, -1L),
                input.settings().drain().contains(id),
                input.conditions().slow().contains(id),
                load != null && isFull(load),
                input.conditions().paced().contains(id),
                tally(id).replicas,
                tally(id).leaders,
                load == null ? null : sum(load));
    }

    private boolean isFull(BrokerLoad load) {
        var directories = load.directories().values();
        return !directories.isEmpty() && directories.stream().allMatch(each -> room(each) < 0);
    }

    private long room(DirectoryLoad directory) {
        double bound = directory.capacityBytes() * (input.settings().diskPercent() / 100.0);
        return (long) bound - directory.usedBytes();
    }

    private static BalancerStatus.Load sum(BrokerLoad load) {
        long size = 0;
        long in = 0;
        long out = 0;
        for (ReplicaLoad replica : load.replicas().values()) {
            size += replica.sizeBytes();
            in += replica.bytesInPerSecond();
            out += replica.bytesOutPerSecond();
        }
        return new BalancerStatus.Load(
                size, in, out, load.directories(), load.isPolled(), load.reportedMs());
    }

    /// See [Survey#spareBytes()]. Only half of the room counts, because logs grow until the next
    /// plan.
    Map<Integer, Long> spareBytes(List<Move> ready) {
        var spare = new HashMap<Integer, Long>();
        input.loads()
                .forEach((id, load) ->
                        load.directories().values().stream()
                                .mapToLong(this::room)
                                .min()
                                .ifPresent(
                                        room -> spare.put(id, room / 2 - tally(id).incomingBytes)));
        for (Move move : ready) {
            for (int id : move.change().receivers()) {
                spare.computeIfPresent(id, (_, bytes) -> bytes - Math.max(0, move.bytes()));
            }
        }
        return spare;
    }
}
