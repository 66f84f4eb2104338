package dev.odradek.wire;

import org.jspecify.annotations.Nullable;

/// A partition, identified by topic name.
///
/// @param topic the topic name
/// @param partition the partition index, at least 0
public record TopicPartition(String topic, int partition) implements Comparable<TopicPartition> {
    // A large odd multiplier for the topic's hash, so that similar topic names yield distant
    // hashes.
    private static final int SPREAD = 0x9E3779B1;

    /// Orders by topic, then by partition.
    @Override
    public int compareTo(TopicPartition other) {
        int byTopic = topic.compareTo(other.topic);
        return byTopic != 0 ? byTopic : Integer.compare(partition, other.partition);
    }

    /// Avoids collisions between the partitions of topics whose names differ only in the last
    /// digit, because a cluster often has thousands of such topics.
    @Override
    public int hashCode() {
        return topic.hashCode() * SPREAD + partition;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof TopicPartition that
                && partition == that.partition
                && topic.equals(that.topic);
    }

    /// Returns `topic-partition`, which is also the name of the partition's directory.
    @Override
    public String toString() {
        return topic + "-" + partition;
    }
}
