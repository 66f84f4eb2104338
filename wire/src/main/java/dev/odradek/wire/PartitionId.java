package dev.odradek.wire;

import dev.odradek.wire.codec.Uuid;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A partition, identified by topic ID. Unlike a [TopicPartition], it differs from the partition of
/// a topic that is created again with the same name.
///
/// @param partition the partition index
public record PartitionId(Uuid topicId, int partition) implements Comparable<PartitionId> {
    /// @param byTopic partition indexes by topic ID, or null for none
    public static List<PartitionId> all(@Nullable Map<Uuid, Set<Integer>> byTopic) {
        List<PartitionId> all = new ArrayList<>();
        if (byTopic != null) {
            byTopic.forEach((id, set) -> set.forEach(p -> all.add(new PartitionId(id, p))));
        }
        return all;
    }

    /// Orders by topic ID, then by partition.
    @Override
    public int compareTo(PartitionId other) {
        int byTopic = topicId.compareTo(other.topicId);
        return byTopic != 0 ? byTopic : Integer.compare(partition, other.partition);
    }
}
