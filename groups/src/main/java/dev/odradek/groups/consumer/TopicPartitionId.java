package dev.odradek.groups.consumer;

import dev.odradek.wire.codec.Uuid;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A partition identified by topic ID, and thus distinct from partitions of a re-created topic with
/// the same name.
record TopicPartitionId(Uuid topicId, int partition) implements Comparable<TopicPartitionId> {
    /// @param byTopic a member's target assignment, or null for none
    static List<TopicPartitionId> all(@Nullable Map<Uuid, Set<Integer>> byTopic) {
        List<TopicPartitionId> all = new ArrayList<>();
        if (byTopic != null) {
            byTopic.forEach((id, set) -> set.forEach(p -> all.add(new TopicPartitionId(id, p))));
        }
        return all;
    }

    @Override
    public int compareTo(TopicPartitionId other) {
        int byTopic = topicId.compareTo(other.topicId);
        return byTopic != 0 ? byTopic : Integer.compare(partition, other.partition);
    }
}
