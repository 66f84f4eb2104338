package dev.odradek.groups.offsets;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.groups.shard.UndoLog;
import dev.odradek.groups.shard.UndoMap;
import dev.odradek.wire.TopicPartition;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Offsets committed in transactions that have not ended, by producer; and which of them concern a
/// group, so that what is asked of one group costs nothing for the transactions of others.
@OwnedBy("coordinator queue")
final class OpenTransactions {
    private final UndoLog undo;
    private final UndoMap<Long, OffsetTable> producers;
    private final UndoMap<String, UndoMap<Long, OffsetTable>> groups;

    OpenTransactions(UndoLog undo) {
        this.undo = undo;
        producers = new UndoMap<>(undo);
        groups = new UndoMap<>(undo);
    }

    void put(long producerId, String groupId, TopicPartition partition, CommittedOffset committed) {
        OffsetTable offsets = producers.get(producerId);
        if (offsets == null) {
            offsets = new OffsetTable(undo);
            producers.put(producerId, offsets);
        }
        offsets.put(groupId, partition, committed);
        UndoMap<Long, OffsetTable> ofGroup = groups.get(groupId);
        if (ofGroup == null) {
            ofGroup = new UndoMap<>(undo);
            groups.put(groupId, ofGroup);
        }
        if (!ofGroup.contains(producerId)) {
            ofGroup.put(producerId, offsets);
        }
    }

    /// Forgets the partition in all of them.
    void remove(String groupId, TopicPartition partition) {
        for (var producer : Map.copyOf(of(groupId)).entrySet()) {
            OffsetTable offsets = producer.getValue();
            offsets.remove(groupId, partition);
            if (offsets.of(groupId).isEmpty()) {
                forget(groupId, producer.getKey());
            }
        }
    }

    /// @return null when the producer committed no offsets here
    @Nullable OffsetTable end(long producerId) {
        OffsetTable ended = producers.remove(producerId);
        if (ended != null) {
            ended.groupIds().forEach(groupId -> forget(groupId, producerId));
        }
        return ended;
    }

    private void forget(String groupId, long producerId) {
        UndoMap<Long, OffsetTable> ofGroup = groups.get(groupId);
        if (ofGroup != null) {
            ofGroup.remove(producerId);
            if (ofGroup.isEmpty()) {
                groups.remove(groupId);
            }
        }
    }

    private Map<Long, OffsetTable> of(String groupId) {
        UndoMap<Long, OffsetTable> ofGroup = groups.get(groupId);
        return ofGroup == null ? Map.of() : ofGroup.view();
    }

    boolean has(String groupId, TopicPartition partition) {
        for (OffsetTable offsets : of(groupId).values()) {
            if (offsets.get(groupId, partition) != null) {
                return true;
            }
        }
        return false;
    }

    boolean has(String groupId) {
        return groups.contains(groupId);
    }

    boolean isEmpty() {
        return producers.isEmpty();
    }

    /// The partitions that the group has offsets for in any of them.
    Set<TopicPartition> partitions(String groupId) {
        var partitions = new LinkedHashSet<TopicPartition>();
        of(groupId).values().forEach(o -> partitions.addAll(o.of(groupId).keySet()));
        return partitions;
    }

    /// The groups with offsets in open transactions. A view; not to be held across a change.
    Set<String> groupIds() {
        return groups.view().keySet();
    }

    /// The open transactions that have offsets of the group.
    List<OffsetTable> tables(String groupId) {
        return List.copyOf(of(groupId).values());
    }
}
