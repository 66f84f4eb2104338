package dev.odradek.metadata;

import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/// The effect of a delta on the replicas of one broker. Source: Kafka 4.3.1 LocalReplicaChanges.
///
/// @param deleted the partitions of which the broker no longer has a replica
/// @param leaders the changed partitions that the broker leads
/// @param followers the changed partitions that the broker follows
public record LocalReplicaChanges(
        Set<TopicPartition> deleted,
        Map<TopicPartition, LocalReplica> leaders,
        Map<TopicPartition, LocalReplica> followers) {

    /// The new state of a local replica.
    ///
    /// @param isNew whether the broker had no replica of the partition before
    /// @param leaderEpochChanged whether the partition is new or its leader epoch increased
    public record LocalReplica(
            Uuid topicId,
            PartitionRegistration partition,
            boolean isNew,
            boolean leaderEpochChanged) {}

    /// The changes for the broker `brokerId`.
    public static LocalReplicaChanges of(TopicsDelta delta, int brokerId) {
        var deleted = new LinkedHashSet<TopicPartition>();
        var leaders = new LinkedHashMap<TopicPartition, LocalReplica>();
        var followers = new LinkedHashMap<TopicPartition, LocalReplica>();
        for (var topic : delta.deleted()) {
            topic.partitions()
                    .forEach((id, partition) -> {
                        if (partition.replicas().contains(brokerId)) {
                            deleted.add(new TopicPartition(topic.name(), id));
                        }
                    });
        }
        for (var topic : delta.changed()) {
            topic.partitions()
                    .forEach((id, partition) -> {
                        var key = new TopicPartition(topic.after().name(), id);
                        var was = topic.partitionBefore(id);
                        boolean had = was != null && was.replicas().contains(brokerId);
                        if (!partition.replicas().contains(brokerId)) {
                            if (had) {
                                deleted.add(key);
                            }
                            return;
                        }
                        boolean leaderEpochChanged =
                                was == null || was.leaderEpoch() != partition.leaderEpoch();
                        var replica =
                                new LocalReplica(
                                        topic.after().id(), partition, !had, leaderEpochChanged);
                        (partition.leader() == brokerId ? leaders : followers).put(key, replica);
                    });
        }
        return new LocalReplicaChanges(deleted, leaders, followers);
    }
}
