package dev.odradek.broker.simulation.workload.slow;

import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.simulation.node.ClusterNode;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import java.util.ArrayList;
import java.util.List;

/// The replicas of a partition that a [Slowdown] does not affect.
///
/// @param leader the leader when the slowdown begins
/// @param healthy the replicas that are neither in the slow directory nor slow followers
public record PartitionHealth(
        TopicPartition partition,
        Uuid topicId,
        int leader,
        List<Integer> replicas,
        List<Integer> healthy) {
    static PartitionHealth of(
            TopicPartition partition,
            Uuid topicId,
            PartitionRegistration registration,
            List<ClusterNode> nodes,
            Slowdown slowdown) {
        List<Integer> healthy = new ArrayList<>();
        for (ClusterNode node : nodes) {
            boolean isSlowFollower =
                    node.id == slowdown.follower() && node.id != registration.leader();
            for (Partition replica : node.partitions()) {
                if (replica.topicPartition().equals(partition)
                        && !isSlowFollower
                        && !slowdown.affects(node.id, replica)) {
                    healthy.add(node.id);
                }
            }
        }
        return new PartitionHealth(
                partition, topicId, registration.leader(), registration.replicas(), healthy);
    }

    boolean hasHealthyLeader() {
        return healthy.contains(leader);
    }

    boolean isHealthy() {
        return healthy.size() == replicas.size();
    }
}
