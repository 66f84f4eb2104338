package dev.odradek.groups;

import dev.odradek.wire.TopicPartition;
import java.util.List;
import java.util.Map;

/// The member count and committed offsets of a group.
///
/// @param memberCount 0 for a group without members
/// @param positions one entry per partition that has a committed offset, or that the members
///   subscribe to
/// @param notes empty unless the group holds the notes of a mirror instead of offsets
public record GroupProgress(
        String groupId,
        int memberCount,
        List<Position> positions,
        Map<TopicPartition, String> notes) {
    public GroupProgress(String groupId, int memberCount, List<Position> positions) {
        this(groupId, memberCount, positions, Map.of());
    }

    /// @param offset the offset of the next record to read, or -1 if none is committed
    public record Position(TopicPartition partition, long offset) {}
}
