package dev.odradek.groups.streams;

import dev.odradek.groups.heartbeat.MemberTimers;
import dev.odradek.groups.shard.CoordinatorResult;
import dev.odradek.wire.ErrorCode;

/// Members that go, and the timers of those that stay.
final class StreamsMembers {
    private final StreamsGroupStore store;
    private final StreamsSettings settings;

    StreamsMembers(StreamsGroupStore store, StreamsSettings settings) {
        this.store = store;
        this.settings = settings;
    }

    /// A member is gone, or taken for it; who stays gets its tasks.
    void remove(StreamsGroup group, StreamsMember member, CoordinatorResult result) {
        String groupId = group.groupId();
        // The decision ends timers: they begin anew should it not reach the log.
        result.whenCommitted((error, next) -> {
            if (error != ErrorCode.NONE) {
                await(groupId, next);
            }
        });
        StreamsRecords.withoutMember(groupId, member.memberId()).forEach(result::append);
        StreamsGroup.Epochs epochs = group.epochs();
        result.append(
                StreamsRecords.group(
                        groupId,
                        epochs.ofGroup(
                                epochs.group() + 1,
                                epochs.metadataHash(),
                                epochs.validatedTopology(),
                                epochs.assignmentConfigs())));
        if (group.memberCount() == 1) {
            // No timestamp, so that the next member does not wait for the assignment interval.
            result.append(StreamsRecords.assignmentEpoch(groupId, epochs.group() + 1, 0));
        }
        MemberTimers.cancel(group, member.memberId(), result);
    }

    /// Starts the timers of all members, as after a load.
    void await(String groupId, CoordinatorResult result) {
        StreamsGroup group = store.get(groupId);
        if (group != null) {
            for (StreamsMember member : group.members()) {
                MemberTimers.awaitHeartbeat(
                        group, member.memberId(), settings.of(groupId).sessionTimeoutMs(), result);
                MemberTimers.awaitRevocation(group, member, result);
            }
        }
    }
}
