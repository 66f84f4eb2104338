package dev.odradek.metadata;

import dev.odradek.wire.codec.Uuid;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;

/// The metadata of a topic.
///
/// @param partitions the partitions, sorted by index
public record TopicImage(
        String name, Uuid id, PSortedMap<Integer, PartitionRegistration> partitions) {

    /// Returns the partition, or null if it does not exist.
    public @Nullable PartitionRegistration partition(int partitionId) {
        return partitions.get(partitionId);
    }
}
