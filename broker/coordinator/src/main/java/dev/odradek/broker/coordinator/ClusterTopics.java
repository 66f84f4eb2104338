package dev.odradek.broker.coordinator;

import dev.odradek.wire.codec.Uuid;
import org.jspecify.annotations.Nullable;

/// The topic lookups that the group APIs need. Thread-safe; each call uses the latest metadata
/// image.
public interface ClusterTopics {
    /// @return the topic name, or null if no topic has the ID
    @Nullable String nameOf(Uuid topicId);

    /// @return the topic ID, or [Uuid#ZERO] if the topic does not exist
    Uuid idOf(String name);

    /// Returns whether the topic has a partition with that index.
    boolean hasPartition(String name, int partition);
}
