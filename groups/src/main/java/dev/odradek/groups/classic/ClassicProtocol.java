package dev.odradek.groups.classic;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.groups.directory.GroupDirectory;
import dev.odradek.groups.shard.CoordinatorResult;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.coordinator.GroupMetadataValue;
import dev.odradek.wire.message.HeartbeatRequest;
import dev.odradek.wire.message.HeartbeatResponse;
import dev.odradek.wire.message.SyncGroupResponse;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The classic protocol for the groups of a shard. Handles heartbeats, record replay and timers
/// itself, and delegates JoinGroup, SyncGroup, LeaveGroup and DescribeGroups to classes of the same
/// names.
@OwnedBy("coordinator queue")
public final class ClassicProtocol {
    private final GroupDirectory directory;
    private final ClassicGroupSettings settings;
    private final Rebalances rebalances;
    private final JoinGroup joinGroup;
    private final SyncGroup syncGroup;
    private final LeaveGroup leaveGroup;
    private final DescribeGroups describeGroups;

    /// @param memberIdSuffix supplies the random part of member IDs, unique on each call
    /// @param onRebalanced called when the members of a group have received their assignments
    public ClassicProtocol(
            GroupDirectory directory,
            ClassicGroupSettings settings,
            Supplier<String> memberIdSuffix,
            Runnable onRebalanced) {
        this.directory = directory;
        this.settings = settings;
        rebalances = new Rebalances(settings);
        joinGroup = new JoinGroup(directory, settings, rebalances, memberIdSuffix);
        syncGroup = new SyncGroup(directory, rebalances, onRebalanced);
        leaveGroup = new LeaveGroup(directory, rebalances);
        describeGroups = new DescribeGroups(directory);
    }

    public JoinGroup joinGroup() {
        return joinGroup;
    }

    public SyncGroup syncGroup() {
        return syncGroup;
    }

    public LeaveGroup leaveGroup() {
        return leaveGroup;
    }

    public DescribeGroups describeGroups() {
        return describeGroups;
    }

    /// Handles Heartbeat: extends the member's session and reports whether it must rejoin.
    public HeartbeatResponse heartbeat(HeartbeatRequest request, CoordinatorResult result) {
        return new HeartbeatResponse().errorCode(extendSession(request, result).code());
    }

    private ErrorCode extendSession(HeartbeatRequest request, CoordinatorResult result) {
        if (!(directory.get(request.groupId()) instanceof ClassicGroup group)) {
            return ErrorCode.UNKNOWN_MEMBER_ID;
        }
        if (group.isIn(GroupState.DEAD)) {
            return ErrorCode.COORDINATOR_NOT_AVAILABLE;
        }
        ErrorCode error = group.checkMember(request.memberId(), request.groupInstanceId());
        ClassicMember member = group.member(request.memberId());
        if (error != ErrorCode.NONE || member == null) {
            return error;
        }
        if (request.generationId() != group.generation()) {
            return ErrorCode.ILLEGAL_GENERATION;
        }
        ClassicSessions.extend(group, member, result);
        return group.isIn(GroupState.PREPARING_REBALANCE)
                ? ErrorCode.REBALANCE_IN_PROGRESS
                : ErrorCode.NONE;
    }

    /// @param value null if the group was deleted
    public void replay(String groupId, @Nullable GroupMetadataValue value) {
        if (value != null) {
            directory.put(ClassicRecords.restore(groupId, value));
        } else if (directory.get(groupId) instanceof ClassicGroup) {
            directory.remove(groupId);
        }
    }

    public void onLoaded(CoordinatorResult result) {
        for (var group : directory.all()) {
            if (group instanceof ClassicGroup classic) {
                classic.members()
                        .forEach(member -> ClassicSessions.extend(classic, member, result));
                if (classic.size() > settings.maxSize()) {
                    // The maximum group size was lowered. The rebalance evicts the members that
                    // rejoin last.
                    rebalances.prepare(classic, result);
                }
            }
        }
    }

    /// Starts a rebalance if the group is a stable classic group.
    public void rebalance(String groupId, CoordinatorResult result) {
        if (directory.get(groupId) instanceof ClassicGroup group && group.isIn(GroupState.STABLE)) {
            rebalances.prepare(group, result);
        }
    }

    public void onUnloaded(CoordinatorResult result) {
        for (var group : directory.all()) {
            if (group instanceof ClassicGroup classic) {
                classic.transitionTo(GroupState.DEAD, result.nowMs());
                for (ClassicMember member : classic.members()) {
                    Rebalances.respondToJoin(
                            classic,
                            member,
                            JoinGroup.errorResponse(member.memberId(), ErrorCode.NOT_COORDINATOR),
                            result);
                    Rebalances.respondToSync(
                            member,
                            new SyncGroupResponse().errorCode(ErrorCode.NOT_COORDINATOR.code()),
                            result);
                }
            }
        }
    }

    /// Removes a group that is being converted to another type. Pending requests fail with
    /// REBALANCE_IN_PROGRESS so that members rejoin. The caller adds the converted group in its
    /// place.
    public void removeForConversion(ClassicGroup group, CoordinatorResult result) {
        for (ClassicMember member : group.members()) {
            Rebalances.respondToJoin(
                    group,
                    member,
                    JoinGroup.errorResponse(member.memberId(), ErrorCode.REBALANCE_IN_PROGRESS),
                    result);
            Rebalances.respondToSync(
                    member,
                    new SyncGroupResponse().errorCode(ErrorCode.REBALANCE_IN_PROGRESS.code()),
                    result);
        }
        result.appendWithoutReplay(ClassicRecords.tombstone(group.groupId()));
        directory.remove(group.groupId());
    }

    /// Creates the classic group that replaces a consumer group whose members all use the classic
    /// protocol.
    ///
    /// @param members at least one member; all must have a protocol in common
    /// @param currentAssignments by member ID, the current assignment of each member that has not
    ///   reached its target assignment; the member keeps it until it rejoins
    /// @param rebalances whether the members must rejoin because their current assignments differ
    ///   from the target
    public void createFromConversion(
            String groupId,
            int generation,
            List<MemberSnapshot> members,
            Map<String, byte[]> currentAssignments,
            boolean rebalances,
            CoordinatorResult result) {
        var group = new ClassicGroup(groupId, result.nowMs());
        group.restore(generation, members, result.nowMs());
        directory.put(group);
        result.appendWithoutReplay(ClassicRecords.group(group, group.assignments()));
        result.whenCommitted(
                (error, next) -> JoinGroup.failMembersIfNotCommitted(group, error, next));
        for (ClassicMember member : group.members()) {
            byte[] current = currentAssignments.get(member.memberId());
            if (current != null) {
                member.assignment(current);
            }
            ClassicSessions.extend(group, member, result);
        }
        if (rebalances) {
            this.rebalances.prepare(group, result);
        }
    }

    public void onTimer(ClassicTimer timer, CoordinatorResult result) {
        if (directory.get(timer.groupId()) instanceof ClassicGroup group
                && !group.isIn(GroupState.DEAD)) {
            switch (timer) {
                case ClassicTimer.Session session ->
                        rebalances.onSessionTimer(group, session.memberId(), result);
                case ClassicTimer.Join _ -> rebalances.onJoinTimer(group, result);
                case ClassicTimer.Sync _ -> rebalances.onSyncTimer(group, result);
            }
        }
    }
}
