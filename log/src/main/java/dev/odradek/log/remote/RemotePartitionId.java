package dev.odradek.log.remote;

import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;

/// A partition of one incarnation of a topic. Remote segments outlive their topic, so the name
/// alone does not identify their owner.
public record RemotePartitionId(Uuid topicId, TopicPartition topicPartition) {
    public String topic() {
        return topicPartition.topic();
    }

    public int partition() {
        return topicPartition.partition();
    }

    @Override
    public String toString() {
        return topicPartition.toString();
    }
}
