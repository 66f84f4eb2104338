package dev.odradek.metadata;

import dev.odradek.wire.PartitionId;
import dev.odradek.wire.codec.Uuid;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;
import org.pcollections.PSortedSet;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/// All topics, sorted both by ID and by name.
///
/// @param reassigning the names of the topics that have a reassignment in progress
public record TopicsImage(
        PSortedMap<Uuid, TopicImage> byId,
        PSortedMap<String, TopicImage> byName,
        PSortedSet<String> reassigning) {
    public static final TopicsImage EMPTY = new TopicsImage(TreePMap.empty(), TreePMap.empty());

    public TopicsImage(PSortedMap<Uuid, TopicImage> byId, PSortedMap<String, TopicImage> byName) {
        this(
                byId,
                byName,
                TreePSet.from(
                        byName.values().stream()
                                .filter(topic -> anyReassigning(topic.partitions()))
                                .map(TopicImage::name)
                                .toList()));
    }

    static boolean anyReassigning(Map<Integer, PartitionRegistration> partitions) {
        return partitions.values().stream().anyMatch(PartitionRegistration::isReassigning);
    }

    /// The topic, or null.
    public @Nullable TopicImage topic(String name) {
        return byName.get(name);
    }

    /// The topic, or null.
    public @Nullable TopicImage topic(Uuid id) {
        return byId.get(id);
    }

    /// The partition, or null.
    public @Nullable PartitionRegistration partition(Uuid id, int partitionId) {
        TopicImage topic = byId.get(id);
        return topic == null ? null : topic.partition(partitionId);
    }

    /// The partition, or null.
    public @Nullable PartitionRegistration partition(PartitionId id) {
        return partition(id.topicId(), id.partition());
    }

    /// The partition, or null.
    public @Nullable PartitionRegistration partition(String name, int partitionId) {
        TopicImage topic = byName.get(name);
        return topic == null ? null : topic.partition(partitionId);
    }

    public int size() {
        return byId.size();
    }
}
