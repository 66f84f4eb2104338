package dev.odradek.groups.consumer;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.groups.directory.GroupDirectory;
import dev.odradek.groups.shard.CoordinatorRecord;
import dev.odradek.groups.shard.CoordinatorResult;
import dev.odradek.groups.shard.UndoLog;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.coordinator.ConsumerGroupCurrentMemberAssignmentKey;
import dev.odradek.wire.coordinator.ConsumerGroupCurrentMemberAssignmentValue;
import dev.odradek.wire.coordinator.ConsumerGroupMemberMetadataKey;
import dev.odradek.wire.coordinator.ConsumerGroupMemberMetadataValue;
import dev.odradek.wire.coordinator.ConsumerGroupMetadataKey;
import dev.odradek.wire.coordinator.ConsumerGroupMetadataValue;
import dev.odradek.wire.coordinator.ConsumerGroupPartitionMetadataKey;
import dev.odradek.wire.coordinator.ConsumerGroupRegularExpressionKey;
import dev.odradek.wire.coordinator.ConsumerGroupRegularExpressionValue;
import dev.odradek.wire.coordinator.ConsumerGroupTargetAssignmentMemberKey;
import dev.odradek.wire.coordinator.ConsumerGroupTargetAssignmentMemberValue;
import dev.odradek.wire.coordinator.ConsumerGroupTargetAssignmentMetadataKey;
import dev.odradek.wire.coordinator.ConsumerGroupTargetAssignmentMetadataValue;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Holds the consumer groups of a shard and applies records to them.
@OwnedBy("coordinator queue")
final class ConsumerGroupStore {
    private final GroupDirectory directory;
    private final UndoLog undo;
    private final HeartbeatFastPath fastPath;

    ConsumerGroupStore(GroupDirectory directory, UndoLog undo, HeartbeatFastPath fastPath) {
        this.directory = directory;
        this.undo = undo;
        this.fastPath = fastPath;
    }

    /// @return the group, or null if it does not exist or has another type
    @Nullable ConsumerGroup get(String groupId) {
        return directory.get(groupId) instanceof ConsumerGroup group ? group : null;
    }

    /// Like [#get], but creates the group if necessary, replacing any group of another type.
    ConsumerGroup getOrCreate(String groupId) {
        ConsumerGroup existing = get(groupId);
        if (existing != null) {
            return existing;
        }
        var group = new ConsumerGroup(groupId, undo, fastPath);
        directory.put(group);
        return group;
    }

    /// Appends a record and applies it immediately.
    void write(CoordinatorRecord record, CoordinatorResult result) {
        replay(record);
        result.appendWithoutReplay(record);
    }

    void write(List<CoordinatorRecord> records, CoordinatorResult result) {
        records.forEach(record -> write(record, result));
    }

    /// @return false if the record is not a consumer group record
    boolean replay(CoordinatorRecord record) {
        Message value = record.value();
        switch (record.key()) {
            case ConsumerGroupMetadataKey key -> {
                if (value instanceof ConsumerGroupMetadataValue v) {
                    ConsumerGroup group = getOrCreate(key.groupId());
                    group.epochs(group.epochs().withGroupEpoch(v.epoch(), v.metadataHash()));
                } else if (get(key.groupId()) != null) {
                    directory.remove(key.groupId());
                }
            }
            case ConsumerGroupPartitionMetadataKey key -> {
                ConsumerGroup group = groupFor(key.groupId(), value);
                if (group != null) {
                    group.hasPartitionMetadata(value != null);
                }
            }
            case ConsumerGroupMemberMetadataKey key -> {
                if (value instanceof ConsumerGroupMemberMetadataValue v) {
                    ConsumerGroup group = getOrCreate(key.groupId());
                    group.put(existing(group, key.memberId()).with(ConsumerRecords.profile(v)));
                } else if (get(key.groupId()) instanceof ConsumerGroup group) {
                    group.remove(key.memberId());
                }
            }
            case ConsumerGroupTargetAssignmentMetadataKey key -> {
                ConsumerGroup group = groupFor(key.groupId(), value);
                if (group != null) {
                    group.epochs(
                            value instanceof ConsumerGroupTargetAssignmentMetadataValue v
                                    ? group.epochs()
                                            .withAssignmentEpoch(
                                                    v.assignmentEpoch(), v.assignmentTimestamp())
                                    : group.epochs().withAssignmentEpoch(-1, 0));
                }
            }
            case ConsumerGroupTargetAssignmentMemberKey key -> {
                ConsumerGroup group = groupFor(key.groupId(), value);
                if (group != null) {
                    group.target(
                            key.memberId(),
                            value instanceof ConsumerGroupTargetAssignmentMemberValue v
                                    ? ConsumerRecords.target(v)
                                    : null);
                }
            }
            case ConsumerGroupCurrentMemberAssignmentKey key -> {
                // After compaction, this record may precede the member's metadata record.
                if (value instanceof ConsumerGroupCurrentMemberAssignmentValue v) {
                    ConsumerGroup group = getOrCreate(key.groupId());
                    group.put(existing(group, key.memberId()).with(ConsumerRecords.current(v)));
                } else if (get(key.groupId()) instanceof ConsumerGroup group
                        && group.member(key.memberId()) instanceof ConsumerMember member) {
                    group.put(member.with(CurrentAssignment.EMPTY));
                }
            }
            case ConsumerGroupRegularExpressionKey key -> {
                ConsumerGroup group = groupFor(key.groupId(), value);
                if (group != null) {
                    group.regex(
                            key.regularExpression(),
                            value instanceof ConsumerGroupRegularExpressionValue v
                                    ? ConsumerRecords.regex(v)
                                    : null);
                }
            }
            default -> {
                return false;
            }
        }
        return true;
    }

    /// Returns the group that a record applies to. A tombstone does not create a group.
    private @Nullable ConsumerGroup groupFor(String groupId, @Nullable Message value) {
        return value == null ? get(groupId) : getOrCreate(groupId);
    }

    private static ConsumerMember existing(ConsumerGroup group, String memberId) {
        ConsumerMember member = group.member(memberId);
        return member == null ? ConsumerMember.unknown(memberId) : member;
    }
}
