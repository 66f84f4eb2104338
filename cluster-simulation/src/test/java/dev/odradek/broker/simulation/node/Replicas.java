package dev.odradek.broker.simulation.node;

import dev.odradek.metadata.BrokerRegistration;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.metadata.TopicImage;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// Reads the replica lists of partitions.
public final class Replicas {
    private Replicas() {}

    public static SortedMap<TopicPartition, PartitionRegistration> of(ClusterImage image) {
        var partitions = new TreeMap<TopicPartition, PartitionRegistration>();
        for (TopicImage topic : image.topics().byName().values()) {
            topic.partitions()
                    .forEach((index, partition) ->
                            partitions.put(new TopicPartition(topic.name(), index), partition));
        }
        return partitions;
    }

    /// Returns the replicas that the partition has once its reassignment, if any, is complete.
    public static List<Integer> target(PartitionRegistration partition) {
        return without(partition.replicas(), partition.removingReplicas());
    }

    /// Returns the replicas that the partition has if its reassignment, if any, is canceled.
    public static List<Integer> original(PartitionRegistration partition) {
        return without(partition.replicas(), partition.addingReplicas());
    }

    public static List<Integer> without(List<Integer> all, List<Integer> some) {
        return all.stream().filter(id -> !some.contains(id)).toList();
    }

    /// Whether a replica is in an online directory of a registered broker.
    public static boolean isOnline(
            ClusterImage image, PartitionRegistration partition, int brokerId) {
        return image.broker(brokerId) instanceof BrokerRegistration broker
                && partition.directory(brokerId) instanceof Uuid directory
                && broker.hasOnlineDirectory(directory);
    }
}
