package dev.odradek.broker.simulation.invariant;

import dev.odradek.broker.simulation.node.ClusterNode;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.wire.TopicPartition;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Measures how long a replica was outside the ISR while the metadata of an in-sync replica, which
/// was receiving committed records, still showed a full ISR.
public final class UnnoticedLag {
    private final TopicPartition partition;
    private final Map<Integer, Long> sinceMs = new HashMap<>();
    private final Map<Integer, Long> longestMs = new HashMap<>();
    private final Map<Integer, Long> highWatermarks = new HashMap<>();

    public UnnoticedLag(TopicPartition partition) {
        this.partition = partition;
    }

    /// Called after each step, for each running replica.
    public void inspect(ClusterNode node, long highWatermark, List<ClusterNode> nodes, long nowMs) {
        Long before = highWatermarks.put(node.id, highWatermark);
        if ((before == null || before == highWatermark) && !sinceMs.containsKey(node.id)) {
            return;
        }
        PartitionRegistration known = registration(node);
        List<Integer> lagging = known == null ? List.of() : unnoticed(known, nodes);
        if (lagging.isEmpty() || lagging.contains(node.id)) {
            sinceMs.remove(node.id);
            return;
        }
        long durationMs = nowMs - sinceMs.computeIfAbsent(node.id, _ -> nowMs);
        lagging.forEach(id -> longestMs.merge(id, durationMs, Math::max));
    }

    public long longestMs(int brokerId) {
        return longestMs.getOrDefault(brokerId, 0L);
    }

    private List<Integer> unnoticed(PartitionRegistration known, List<ClusterNode> nodes) {
        if (known.isr().size() < known.replicas().size()) {
            return List.of();
        }
        PartitionRegistration newest = known;
        for (ClusterNode node : nodes) {
            if (registration(node) instanceof PartitionRegistration other
                    && other.partitionEpoch() > newest.partitionEpoch()) {
                newest = other;
            }
        }
        List<Integer> isr = newest.isr();
        return known.isr().stream().filter(id -> !isr.contains(id)).toList();
    }

    private @Nullable PartitionRegistration registration(ClusterNode node) {
        return node.image().topics().partition(partition.topic(), partition.partition());
    }
}
