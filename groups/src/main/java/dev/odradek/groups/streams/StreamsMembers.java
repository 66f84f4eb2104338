package dev.odradek.groups.streams;

import dev.odradek.groups.heartbeat.MemberTimer;
import dev.odradek.groups.heartbeat.MemberTimers;
import dev.odradek.groups.shard.CoordinatorResult;
import dev.odradek.wire.ErrorCode;

/// Removes members from streams groups, and starts the members' timers after a shard load or a
/// failed removal.
final class StreamsMembers {
    private final StreamsGroupStore store;
    private final StreamsSettings settings;

    StreamsMembers(StreamsGroupStore store, StreamsSettings settings) {
        this.store = store;
        this.settings = settings;
    }

    /// Removes a member that left or timed out. Its tasks are reassigned to the remaining members.
    void remove(StreamsGroup group, StreamsMember member, CoordinatorResult result) {
        String groupId = group.groupId();
        restartTimersOnFailure(groupId, result);
        StreamsRecords.memberTombstones(groupId, member.memberId()).forEach(result::append);
        StreamsGroup.Epochs epochs = group.epochs();
        result.append(
                StreamsRecords.group(
                        groupId,
                        epochs.withGroupEpoch(
                                epochs.group() + 1,
                                epochs.metadataHash(),
                                epochs.validatedTopology(),
                                epochs.assignmentConfigs())));
        if (group.memberCount() == 1) {
            // The last member is leaving. Write a timestamp of 0, so that the next member to join
            // does not wait for the assignment interval.
            result.append(StreamsRecords.assignmentEpoch(groupId, epochs.group() + 1, 0));
        }
        MemberTimers.cancel(group, member.memberId(), result);
    }

    /// Lets a static member leave without a rebalance. Its tasks are reserved for its instance ID
    /// until its session expires.
    void leaveTemporarily(StreamsGroup group, StreamsMember member, CoordinatorResult result) {
        restartTimersOnFailure(group.groupId(), result);
        result.append(
                StreamsRecords.current(
                        group.groupId(), member.with(member.current().leftTemporarily())));
        result.cancel(MemberTimer.of(MemberTimer.Kind.REVOCATION, group, member.memberId()));
    }

    /// Restarts the timers that this operation cancels if its records are not committed.
    private void restartTimersOnFailure(String groupId, CoordinatorResult result) {
        result.whenCommitted((error, next) -> {
            if (error != ErrorCode.NONE) {
                startTimers(groupId, next);
            }
        });
    }

    /// Starts the session and revocation timers of all members, for example after the shard is
    /// loaded.
    void startTimers(String groupId, CoordinatorResult result) {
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
