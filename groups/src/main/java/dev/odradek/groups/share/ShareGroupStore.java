package dev.odradek.groups.share;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.groups.directory.Group;
import dev.odradek.groups.directory.GroupDirectory;
import dev.odradek.groups.heartbeat.MemberEpochs;
import dev.odradek.groups.shard.CoordinatorRecord;
import dev.odradek.groups.shard.CoordinatorResult;
import dev.odradek.groups.shard.UndoLog;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.coordinator.ShareGroupCurrentMemberAssignmentKey;
import dev.odradek.wire.coordinator.ShareGroupCurrentMemberAssignmentValue;
import dev.odradek.wire.coordinator.ShareGroupMemberMetadataKey;
import dev.odradek.wire.coordinator.ShareGroupMemberMetadataValue;
import dev.odradek.wire.coordinator.ShareGroupMetadataKey;
import dev.odradek.wire.coordinator.ShareGroupMetadataValue;
import dev.odradek.wire.coordinator.ShareGroupStatePartitionMetadataKey;
import dev.odradek.wire.coordinator.ShareGroupStatePartitionMetadataValue;
import dev.odradek.wire.coordinator.ShareGroupTargetAssignmentMemberKey;
import dev.odradek.wire.coordinator.ShareGroupTargetAssignmentMemberValue;
import dev.odradek.wire.coordinator.ShareGroupTargetAssignmentMetadataKey;
import dev.odradek.wire.coordinator.ShareGroupTargetAssignmentMetadataValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Holds the share groups of a shard and applies records to them.
@OwnedBy("coordinator queue")
final class ShareGroupStore {
    private final GroupDirectory directory;
    private final UndoLog undo;

    ShareGroupStore(GroupDirectory directory, UndoLog undo) {
        this.directory = directory;
        this.undo = undo;
    }

    /// Returns the group regardless of its type, or null if it does not exist.
    @Nullable Group getOfAnyType(String groupId) {
        return directory.get(groupId);
    }

    /// @return the group, or null if it does not exist or has another type
    @Nullable ShareGroup get(String groupId) {
        return directory.get(groupId) instanceof ShareGroup group ? group : null;
    }

    /// Like [#get], but creates the group if necessary, replacing any group of another type.
    ShareGroup getOrCreate(String groupId) {
        ShareGroup existing = get(groupId);
        if (existing != null) {
            return existing;
        }
        var group = new ShareGroup(groupId, undo);
        directory.put(group);
        return group;
    }

    List<ShareGroup> all() {
        List<ShareGroup> all = new ArrayList<>();
        for (Group group : directory.all()) {
            if (group instanceof ShareGroup share) {
                all.add(share);
            }
        }
        return all;
    }

    /// Appends a record and applies it immediately.
    void write(CoordinatorRecord record, CoordinatorResult result) {
        replay(record, result.nowMs());
        result.appendWithoutReplay(record);
    }

    void write(List<CoordinatorRecord> records, CoordinatorResult result) {
        records.forEach(record -> write(record, result));
    }

    /// Writes the record that lists the group's partitions with share state.
    void write(ShareGroup group, StatePartitions state, CoordinatorResult result) {
        write(ShareRecords.state(group.groupId(), state), result);
    }

    /// @param nowMs the wall-clock time at which the record is written, or 0 if it is replayed
    ///   while the shard is loading
    /// @return false if the record is not a share group record
    boolean replay(CoordinatorRecord record, long nowMs) {
        Message value = record.value();
        switch (record.key()) {
            case ShareGroupMetadataKey key -> {
                if (value instanceof ShareGroupMetadataValue v) {
                    ShareGroup group = getOrCreate(key.groupId());
                    group.epochs(group.epochs().withGroupEpoch(v.epoch(), v.metadataHash()));
                } else if (get(key.groupId()) != null) {
                    directory.remove(key.groupId());
                }
            }
            case ShareGroupMemberMetadataKey key -> {
                if (value instanceof ShareGroupMemberMetadataValue v) {
                    ShareGroup group = getOrCreate(key.groupId());
                    group.put(existing(group, key.memberId()).with(ShareRecords.profile(v)));
                } else if (get(key.groupId()) instanceof ShareGroup group) {
                    group.remove(key.memberId());
                }
            }
            case ShareGroupTargetAssignmentMetadataKey key -> {
                ShareGroup group = groupFor(key.groupId(), value);
                if (group != null) {
                    group.epochs(
                            value instanceof ShareGroupTargetAssignmentMetadataValue v
                                    ? group.epochs()
                                            .withAssignmentEpoch(
                                                    v.assignmentEpoch(), v.assignmentTimestamp())
                                    : group.epochs().withAssignmentEpoch(-1, 0));
                }
            }
            case ShareGroupTargetAssignmentMemberKey key -> {
                ShareGroup group = groupFor(key.groupId(), value);
                if (group != null) {
                    group.target(
                            key.memberId(),
                            value instanceof ShareGroupTargetAssignmentMemberValue v
                                    ? ShareRecords.target(v)
                                    : null);
                }
            }
            case ShareGroupCurrentMemberAssignmentKey key -> {
                // After compaction, this record may precede the member's metadata record.
                if (value instanceof ShareGroupCurrentMemberAssignmentValue v) {
                    ShareGroup group = getOrCreate(key.groupId());
                    group.put(ShareRecords.current(existing(group, key.memberId()), v));
                } else if (get(key.groupId()) instanceof ShareGroup group
                        && group.member(key.memberId()) instanceof ShareMember member) {
                    group.put(member.with(MemberEpochs.LEAVING, MemberEpochs.LEAVING, Map.of()));
                }
            }
            case ShareGroupStatePartitionMetadataKey key -> {
                ShareGroup group = groupFor(key.groupId(), value);
                if (group != null) {
                    group.state(
                            value instanceof ShareGroupStatePartitionMetadataValue v
                                    ? ShareRecords.state(v, nowMs)
                                    : StatePartitions.NONE);
                }
            }
            default -> {
                return false;
            }
        }
        return true;
    }

    /// Returns the group that a record applies to. A tombstone does not create a group.
    private @Nullable ShareGroup groupFor(String groupId, @Nullable Message value) {
        return value == null ? get(groupId) : getOrCreate(groupId);
    }

    private static ShareMember existing(ShareGroup group, String memberId) {
        ShareMember member = group.member(memberId);
        return member == null ? ShareMember.unknown(memberId) : member;
    }
}
