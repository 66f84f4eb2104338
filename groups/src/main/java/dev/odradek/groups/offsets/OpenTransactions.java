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

/// The offsets committed in open transactions, by producer ID. A second index by group keeps the
/// cost of a group's requests independent of other groups' transactions.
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
        UndoMap<Long, OffsetTable> groupTransactions = groups.get(groupId);
        if (groupTransactions == null) {
            groupTransactions = new UndoMap<>(undo);
            groups.put(groupId, groupTransactions);
        }
        if (!groupTransactions.contains(producerId)) {
            groupTransactions.put(producerId, offsets);
        }
    }

    /// Removes the partition's offset from all open transactions.
    void remove(String groupId, TopicPartition partition) {
        for (var producer : Map.copyOf(of(groupId)).entrySet()) {
            OffsetTable offsets = producer.getValue();
            offsets.remove(groupId, partition);
            if (offsets.of(groupId).isEmpty()) {
                removeFromGroupIndex(groupId, producer.getKey());
            }
        }
    }

    /// @return the offsets of the transaction, or null if the producer committed none in this shard
    @Nullable OffsetTable end(long producerId) {
        OffsetTable ended = producers.remove(producerId);
        if (ended != null) {
            ended.groupIds().forEach(groupId -> removeFromGroupIndex(groupId, producerId));
        }
        return ended;
    }

    private void removeFromGroupIndex(String groupId, long producerId) {
        UndoMap<Long, OffsetTable> groupTransactions = groups.get(groupId);
        if (groupTransactions != null) {
            groupTransactions.remove(producerId);
            if (groupTransactions.isEmpty()) {
                groups.remove(groupId);
            }
        }
    }

    private Map<Long, OffsetTable> of(String groupId) {
        UndoMap<Long, OffsetTable> groupTransactions = groups.get(groupId);
        return groupTransactions == null ? Map.of() : groupTransactions.view();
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

    /// Returns the partitions for which the group has offsets in any open transaction.
    Set<TopicPartition> partitions(String groupId) {
        var partitions = new LinkedHashSet<TopicPartition>();
        of(groupId).values().forEach(o -> partitions.addAll(o.of(groupId).keySet()));
        return partitions;
    }

    /// Returns a live view of the IDs of the groups with offsets in open transactions. The caller
    /// must not keep the view while the transactions change.
    Set<String> groupIds() {
        return groups.view().keySet();
    }

    /// Returns the open transactions that contain offsets of the group.
    List<OffsetTable> tables(String groupId) {
        return List.copyOf(of(groupId).values());
    }
}
