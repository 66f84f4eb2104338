package dev.odradek.groups.heartbeat;

import dev.odradek.wire.codec.Uuid;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// An immutable snapshot of the cluster's topics, as seen by one operation.
public interface TopicsView {
    /// Returns a version that increases with every change to the cluster metadata.
    long version();

    /// Returns the [#version] in which topics, partitions, replicas or racks last changed. Groups
    /// need not recheck their topics until it changes.
    long contentVersion();

    /// Returns the latest [#version] in which this node saw a topic created.
    long newestTopicVersion();

    /// Returns the names of all topics.
    Collection<String> names();

    /// @return the topic ID, or [Uuid#ZERO] if the topic does not exist
    Uuid idOf(String name);

    /// @return the topic name, or null if no topic has the ID
    @Nullable String nameOf(Uuid topicId);

    /// @param topicId the ID of an existing topic
    int partitionCount(Uuid topicId);

    /// Returns the racks of a partition's replicas, omitting brokers without a rack.
    ///
    /// @param topicId the ID of an existing topic
    List<String> racks(Uuid topicId, int partition);

    /// Returns whether committed offsets are stored with their topic ID. Kafka 3 never writes that
    /// record version: lag monitors of its time skip such a record, and Kafka before 3.4.1 fails to
    /// load the partition of `__consumer_offsets` (KIP-915).
    boolean offsetsCarryTopicIds();
}
