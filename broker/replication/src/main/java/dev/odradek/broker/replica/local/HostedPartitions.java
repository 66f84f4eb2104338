package dev.odradek.broker.replica.local;

import dev.odradek.broker.metadata.MetadataCache;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.PartitionLookup;
import dev.odradek.broker.partition.Partitions;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.metadata.TopicImage;
import dev.odradek.metadata.TopicsImage;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;

/// Looks up partitions in the metadata image first, so that a topic that was deleted and recreated
/// with the same name is never mistaken for the old one.
public final class HostedPartitions implements PartitionLookup {
    private final int brokerId;
    private final MetadataCache cluster;
    private final Partitions partitions;

    public HostedPartitions(int brokerId, MetadataCache cluster, Partitions partitions) {
        this.brokerId = brokerId;
        this.cluster = cluster;
        this.partitions = partitions;
    }

    @Override
    public boolean isAnyInDoubt() {
        return partitions.isAnyInDoubt();
    }

    @Override
    public Result find(Uuid topicId, String topic, int partition, boolean byTopicId) {
        TopicsImage topics = cluster.image().topics();
        TopicImage known = byTopicId ? topics.topic(topicId) : topics.topic(topic);
        if (known == null) {
            return new NotHosted(
                    byTopicId ? ErrorCode.UNKNOWN_TOPIC_ID : ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
        }
        PartitionRegistration registration = known.partition(partition);
        if (registration == null) {
            return new NotHosted(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
        }
        Partition hosted = partitions.get(new TopicPartition(known.name(), partition));
        if (hosted != null && hosted.topicId().equals(known.id())) {
            return new Found(hosted);
        }
        return new NotHosted(
                registration.replicas().contains(brokerId)
                        ? ErrorCode.KAFKA_STORAGE_ERROR
                        : ErrorCode.NOT_LEADER_OR_FOLLOWER);
    }
}
