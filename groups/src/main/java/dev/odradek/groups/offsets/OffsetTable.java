package dev.odradek.groups.offsets;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.groups.shard.UndoLog;
import dev.odradek.groups.shard.UndoMap;
import dev.odradek.wire.TopicPartition;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Offsets by group and partition.
@OwnedBy("coordinator queue")
final class OffsetTable {
    private final UndoLog undo;
    private final UndoMap<String, UndoMap<TopicPartition, CommittedOffset>> groups;

    OffsetTable(UndoLog undo) {
        this.undo = undo;
        groups = new UndoMap<>(undo);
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
        }
        offsets.put(partition, committed);
    }

    void remove(String groupId, TopicPartition partition) {
        var offsets = groups.get(groupId);
        if (offsets != null) {
            offsets.remove(partition);
            if (offsets.isEmpty()) {
                groups.remove(groupId);
            }
        }
    }

    /// Returns a live view of the group's offsets, which is empty if it has none.
    Map<TopicPartition, CommittedOffset> of(String groupId) {
        var offsets = groups.get(groupId);
        return offsets == null ? Map.of() : offsets.view();
    }

    /// Returns the number of offsets across all groups.
    int size() {
        return groups.view().values().stream().mapToInt(UndoMap::size).sum();
    }

    boolean isEmpty() {
        return groups.isEmpty();
    }

    /// Returns a copy of the group IDs.
    Set<String> groupIds() {
        return new LinkedHashSet<>(groups.view().keySet());
    }
}
