package dev.odradek.groups;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.groups.shard.CoordinatorRecord;
import dev.odradek.wire.coordinator.ConsumerGroupMetadataKey;
import dev.odradek.wire.coordinator.GroupMetadataKey;
import java.util.HashSet;
import java.util.Set;
import java.util.TreeSet;

/// Detects, during replay, the groups that were converted from consumer to classic groups while
/// they had members and have not rebalanced since. Their members may not know that they must
/// rejoin, and until they do, the partitions of departed members are not consumed.
@OwnedBy("coordinator queue")
final class UnfinishedConversions {
    private final Set<String> groupIds = new HashSet<>();

    /// The ID of the consumer group that the previous record deleted, or empty if that record
    /// deleted no consumer group.
    private String lastDeletedGroupId = "";

    private boolean isLoaded;

    /// Inspects the next record of the log. Does nothing after [#take].
    void observe(CoordinatorRecord record) {
        if (isLoaded) {
            return;
        }
        String previouslyDeleted = lastDeletedGroupId;
        lastDeletedGroupId = "";
        switch (record.key()) {
            case ConsumerGroupMetadataKey key ->
                    lastDeletedGroupId = record.value() == null ? key.groupId() : "";
            case GroupMetadataKey key -> {
                if (key.group().equals(previouslyDeleted)) {
                    groupIds.add(key.group());
                } else {
                    groupIds.remove(key.group());
                }
            }
            default -> {}
        }
    }

    /// Returns the IDs of the converted groups that still need a rebalance. Called once the log is
    /// loaded.
    Set<String> take() {
        isLoaded = true;
        Set<String> found = new TreeSet<>(groupIds);
        groupIds.clear();
        return found;
    }
}
