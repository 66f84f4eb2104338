package dev.odradek.groups.streams;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.groups.directory.GroupDirectory;
import dev.odradek.groups.heartbeat.TopicsView;
import dev.odradek.groups.shard.CoordinatorRecord;
import dev.odradek.groups.shard.CoordinatorResult;
import dev.odradek.groups.shard.UndoLog;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.coordinator.StreamsGroupCurrentMemberAssignmentKey;
import dev.odradek.wire.coordinator.StreamsGroupCurrentMemberAssignmentValue;
import dev.odradek.wire.coordinator.StreamsGroupMemberMetadataKey;
import dev.odradek.wire.coordinator.StreamsGroupMemberMetadataValue;
import dev.odradek.wire.coordinator.StreamsGroupMetadataKey;
import dev.odradek.wire.coordinator.StreamsGroupMetadataValue;
import dev.odradek.wire.coordinator.StreamsGroupTargetAssignmentMemberKey;
import dev.odradek.wire.coordinator.StreamsGroupTargetAssignmentMemberValue;
import dev.odradek.wire.coordinator.StreamsGroupTargetAssignmentMetadataKey;
import dev.odradek.wire.coordinator.StreamsGroupTargetAssignmentMetadataValue;
import dev.odradek.wire.coordinator.StreamsGroupTopologyKey;
import dev.odradek.wire.coordinator.StreamsGroupTopologyValue;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Holds the streams groups of a shard and applies records to them.
@OwnedBy("coordinator queue")
final class StreamsGroupStore {
    private final GroupDirectory directory;
    private final Supplier<TopicsView> topics;
    private final InitialDelays delays;
    private final boolean hasDescriptionStore;
    private final UndoLog undo;

    StreamsGroupStore(
            GroupDirectory directory,
            Supplier<TopicsView> topics,
            InitialDelays delays,
            boolean hasDescriptionStore,
            UndoLog undo) {
        this.directory = directory;
        this.topics = topics;
        this.delays = delays;
        this.hasDescriptionStore = hasDescriptionStore;
        this.undo = undo;
    }

    /// @return the group, or null if it does not exist or has another type
    @Nullable StreamsGroup get(String groupId) {
        return directory.get(groupId) instanceof StreamsGroup group ? group : null;
    }

    /// Returns a temporary group that is not in the directory. The permanent group is created when
    /// its first record is replayed.
    StreamsGroup newDetachedGroup(String groupId) {
        return new StreamsGroup(groupId, topics, delays, hasDescriptionStore, undo);
    }

    /// Appends a record and applies it at once, so that the rest of the operation sees it.
    void write(CoordinatorRecord record, CoordinatorResult result) {
        replay(record);
        result.appendWithoutReplay(record);
    }

    /// Writes the state of the group's topology description, unless it is unchanged.
    void write(StreamsGroup group, DescriptionEpochs description, CoordinatorResult result) {
        if (!description.equals(group.epochs().description())) {
            write(StreamsRecords.group(group.groupId(), group.epochs().with(description)), result);
        }
    }

    /// @return false if the record is not a streams group record
    boolean replay(CoordinatorRecord record) {
        Message value = record.value();
        switch (record.key()) {
            case StreamsGroupMetadataKey key -> {
                if (value instanceof StreamsGroupMetadataValue v) {
                    StreamsGroup group = getOrCreate(key.groupId());
                    group.epochs(
                            group.epochs()
                                    .withGroupEpoch(
                                            v.epoch(),
                                            v.metadataHash(),
                                            v.validatedTopologyEpoch(),
                                            StreamsRecords.assignmentConfigs(v))
                                    .with(
                                            new DescriptionEpochs(
                                                    v.storedDescriptionTopologyEpoch(),
                                                    v.failedDescriptionTopologyEpoch())));
                } else if (get(key.groupId()) != null) {
                    directory.remove(key.groupId());
                }
            }
            case StreamsGroupTopologyKey key -> {
                StreamsGroup group = groupFor(key.groupId(), value);
                if (group != null) {
                    group.topology(
                            value instanceof StreamsGroupTopologyValue v ? Topology.of(v) : null);
                }
            }
            case StreamsGroupTargetAssignmentMetadataKey key -> {
                StreamsGroup group = groupFor(key.groupId(), value);
                if (group != null) {
                    group.epochs(
                            value instanceof StreamsGroupTargetAssignmentMetadataValue v
                                    ? group.epochs()
                                            .withAssignmentEpoch(
                                                    v.assignmentEpoch(), v.assignmentTimestamp())
                                    : group.epochs().withAssignmentEpoch(-1, 0));
                }
            }
            case StreamsGroupTargetAssignmentMemberKey key -> {
                StreamsGroup group = groupFor(key.groupId(), value);
                if (group != null) {
                    group.target(
                            key.memberId(),
                            value instanceof StreamsGroupTargetAssignmentMemberValue v
                                    ? StreamsRecords.target(v)
                                    : null);
                }
            }
            case StreamsGroupMemberMetadataKey key -> {
                if (value instanceof StreamsGroupMemberMetadataValue v) {
                    StreamsGroup group = getOrCreate(key.groupId());
                    group.put(existing(group, key.memberId()).with(StreamsRecords.profile(v)));
                } else if (get(key.groupId()) instanceof StreamsGroup group) {
                    group.remove(key.memberId());
                }
            }
            case StreamsGroupCurrentMemberAssignmentKey key -> {
                // After compaction, this record may precede the member's metadata record.
                if (value instanceof StreamsGroupCurrentMemberAssignmentValue v) {
                    StreamsGroup group = getOrCreate(key.groupId());
                    group.put(existing(group, key.memberId()).with(StreamsRecords.current(v)));
                } else if (get(key.groupId()) instanceof StreamsGroup group
                        && group.member(key.memberId()) instanceof StreamsMember member) {
                    group.put(member.with(CurrentTasks.DELETED));
                }
            }
            default -> {
                return false;
            }
        }
        return true;
    }

    private StreamsGroup getOrCreate(String groupId) {
        StreamsGroup existing = get(groupId);
        if (existing != null) {
            return existing;
        }
        StreamsGroup group = newDetachedGroup(groupId);
        directory.put(group);
        return group;
    }

    /// Returns the group that a record applies to. A tombstone does not create a group.
    private @Nullable StreamsGroup groupFor(String groupId, @Nullable Message value) {
        return value == null ? get(groupId) : getOrCreate(groupId);
    }

    private static StreamsMember existing(StreamsGroup group, String memberId) {
        StreamsMember member = group.member(memberId);
        return member == null ? StreamsMember.unknown(memberId) : member;
    }
}
