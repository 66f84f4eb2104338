package dev.odradek.broker.tier.topic;

import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.metadata.TopicImage;
import dev.odradek.wire.InternalTopics;
import dev.odradek.wire.codec.Uuid;

/// The leader of one partition of `__remote_log_metadata`.
///
/// @param brokerId negative while the partition has no leader
record MetadataLeader(Uuid topicId, int partition, int brokerId, int epoch) {
    static MetadataLeader of(TopicImage topic, int partition) {
        PartitionRegistration registration = topic.partition(partition);
        return registration == null
                ? new MetadataLeader(topic.id(), partition, PartitionRegistration.NO_LEADER, -1)
                : new MetadataLeader(
                        topic.id(), partition, registration.leader(), registration.leaderEpoch());
    }

    boolean exists() {
        return brokerId >= 0;
    }

    /// Returns the name of the partition, for messages.
    String name() {
        return InternalTopics.REMOTE_LOG_METADATA + "-" + partition;
    }
}
