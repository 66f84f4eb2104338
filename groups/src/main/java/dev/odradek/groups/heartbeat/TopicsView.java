package dev.odradek.groups.heartbeat;

import dev.odradek.wire.codec.Uuid;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The topics of the cluster as one decision sees them; never changes.
public interface TopicsView {
    /// Grows with every change of the cluster's metadata.
    long version();

    /// The [#version] in which topics, partitions, replicas or racks changed last: no group has to
    /// look at them again before.
    long contentVersion();

    /// In which [#version] a topic was created last, as far as this node knows.
    long newestTopicVersion();

    /// The names of all topics.
    Collection<String> names();

    /// @return [Uuid#ZERO] when there is no such topic
    Uuid idOf(String name);

    /// @return null when no topic has the id
    @Nullable String nameOf(Uuid topicId);

    /// @param topicId of a topic that exists
    int partitionCount(Uuid topicId);

    /// The racks of a partition's replicas, as far as their brokers tell one.
    ///
    /// @param topicId of a topic that exists
    List<String> racks(Uuid topicId, int partition);

    /// Whether every broker of the cluster can read committed offsets that carry a topic id. Kafka
    /// before 3.4.1 fails to load a partition of `__consumer_offsets` that has one (KIP-915).
    boolean offsetsCarryTopicIds();
}
