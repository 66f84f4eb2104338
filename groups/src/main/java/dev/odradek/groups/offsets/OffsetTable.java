package dev.odradek.groups.offsets;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.groups.shard.UndoCounter;
import dev.odradek.groups.shard.UndoLog;
import dev.odradek.groups.shard.UndoMap;
import dev.odradek.wire.TopicPartition;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Offsets by group and partition.
@OwnedBy("coordinator queue")
final class OffsetTable {
    private static final int OFFSET_BYTES = 120;
    private static final int GROUP_BYTES = 200;
    private static final int GROUP_IN_TOPIC_BYTES = 70;
    private static final int STRING_BYTES = 32;

    private final UndoLog undo;
    private final UndoCounter heapBytes;
    private final UndoMap<String, UndoMap<TopicPartition, CommittedOffset>> groups;

    private final UndoMap<String, Topic> topics;

    /// @param name shared by all offsets in the topic
    /// @param counts the number of offsets by group
    private record Topic(String name, UndoMap<String, Integer> counts) {}

    OffsetTable(UndoLog undo) {
        this.undo = undo;
        heapBytes = new UndoCounter(undo);
        groups = new UndoMap<>(undo);
        topics = new UndoMap<>(undo);
    }

    @Nullable CommittedOffset get(String groupId, TopicPartition partition) {
        var offsets = groups.get(groupId);
        return offsets == null ? null : offsets.get(partition);
    }

    void put(String groupId, TopicPartition partition, CommittedOffset committed) {
        var offsets = groups.get(groupId);
        if (offsets == null) {
            offsets = new UndoMap<>(undo);
            groups.put(groupId, offsets);
            heapBytes.add(GROUP_BYTES + heapBytes(groupId));
        }
        CommittedOffset before = offsets.replace(partition, committed);
        heapBytes.add(heapBytes(committed) - heapBytes(before));
        if (before == null) {
            String topic = count(groupId, partition.topic(), 1);
            offsets.put(new TopicPartition(topic, partition.partition()), committed);
        }
    }

    /// Changes the number of a group's offsets in a topic, and returns the topic's shared name.
    private String count(String groupId, String name, int change) {
        Topic topic = topics.get(name);
        if (topic == null) {
            topic = new Topic(name, new UndoMap<>(undo));
            topics.put(name, topic);
        }
        int count = Objects.requireNonNullElse(topic.counts().get(groupId), 0) + change;
        if (count == 0) {
            topic.counts().remove(groupId);
            heapBytes.add(-GROUP_IN_TOPIC_BYTES - heapBytes(groupId));
        } else if (topic.counts().put(groupId, count) == null) {
            heapBytes.add(GROUP_IN_TOPIC_BYTES + heapBytes(groupId));
        }
        if (topic.counts().isEmpty()) {
            topics.remove(name);
        }
        return topic.name();
    }

    void remove(String groupId, TopicPartition partition) {
        var offsets = groups.get(groupId);
        if (offsets != null && offsets.remove(partition) instanceof CommittedOffset removed) {
            heapBytes.add(-heapBytes(removed));
            count(groupId, partition.topic(), -1);
            if (offsets.isEmpty()) {
                groups.remove(groupId);
                heapBytes.add(-GROUP_BYTES - heapBytes(groupId));
            }
        }
    }

    long heapBytes() {
        return heapBytes.get();
    }

    private static long heapBytes(@Nullable CommittedOffset offset) {
        return offset == null ? 0 : OFFSET_BYTES + heapBytes(offset.metadata());
    }

    private static long heapBytes(String text) {
        return text.isEmpty() ? 0 : STRING_BYTES + 2L * text.length();
    }

    /// Returns a live view of the group's offsets, which is empty if it has none.
    Map<TopicPartition, CommittedOffset> of(String groupId) {
        var offsets = groups.get(groupId);
        return offsets == null ? Map.of() : offsets.view();
    }

    /// Returns the number of a group's offsets.
    int size(String groupId) {
        return of(groupId).size();
    }

    /// Returns the number of offsets across all groups.
    int size() {
        return groups.view().values().stream().mapToInt(UndoMap::size).sum();
    }

    /// Returns a copy of the group IDs.
    Set<String> groupIds() {
        return new LinkedHashSet<>(groups.view().keySet());
    }

    /// Returns a live view of the groups that have offsets in a topic.
    Set<String> groupIds(String topic) {
        return topics.get(topic) instanceof Topic known ? known.counts().view().keySet() : Set.of();
    }
}
