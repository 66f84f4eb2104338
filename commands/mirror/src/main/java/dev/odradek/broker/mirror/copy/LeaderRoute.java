package dev.odradek.broker.mirror.copy;

import dev.odradek.base.net.PeerAddress;
import dev.odradek.broker.mirror.cluster.RemoteMetadata;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import org.jspecify.annotations.Nullable;

/// The leader of a partition in one cluster.
///
/// @param epoch -1 if unknown
/// @param topicId zero if the cluster has no topic IDs
record LeaderRoute(PeerAddress broker, int epoch, Uuid topicId) {
    /// Returns the partition's leader, or null if it has none or `expectedId` is neither zero nor
    /// the topic's ID.
    static @Nullable LeaderRoute find(
            RemoteMetadata view, TopicPartition partition, Uuid expectedId) {
        RemoteMetadata.Topic topic = view.topics().get(partition.topic());
        PeerAddress broker = view.leaderAddress(partition);
        if (topic == null
                || broker == null
                || !(expectedId.equals(Uuid.ZERO) || expectedId.equals(topic.id()))) {
            return null;
        }
        return new LeaderRoute(broker, view.leader(partition).epoch(), topic.id());
    }
}
