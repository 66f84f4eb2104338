package dev.odradek.metadata;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The changes of one topic that exists after a delta.
///
/// @param before the previous state, or null if the delta created the topic
/// @param after the new state
/// @param partitions the new state of the created and changed partitions
public record TopicChange(
        @Nullable TopicImage before,
        TopicImage after,
        Map<Integer, PartitionRegistration> partitions) {
    /// Returns the partition's state before the delta, or null if the partition is new.
    public @Nullable PartitionRegistration partitionBefore(int partitionId) {
        return before == null ? null : before.partition(partitionId);
    }
}
