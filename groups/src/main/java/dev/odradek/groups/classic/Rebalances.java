package dev.odradek.groups.classic;

import dev.odradek.groups.shard.CoordinatorMoment;
import dev.odradek.groups.shard.CoordinatorResult;
import dev.odradek.groups.shard.ResponseFuture;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.JoinGroupResponse;
import dev.odradek.wire.message.SyncGroupResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Moves a classic group from one generation to the next.
///
/// Source: Kafka 4.3.1 GroupMetadataManager, the classic group methods.
final class Rebalances {
    /// The shortest time by which a join phase is extended if no member has rejoined. Clients
    /// choose the rebalance timeout, and 0 would keep the shard's thread busy until their sessions
    /// expire.
    private static final int JOIN_RECHECK_MS_MIN = 100;

    private final ClassicGroupSettings settings;

    Rebalances(ClassicGroupSettings settings) {
        this.settings = settings;
    }

    /// Handles a membership change: starts a rebalance, or completes the join phase of the current
    /// one if all members have now joined.
    void advance(ClassicGroup group, CoordinatorResult result) {
        if (group.state().canTransitionTo(GroupState.PREPARING_REBALANCE)) {
            prepare(group, result);
        } else {
            completeJoinIfAllJoined(group, result);
        }
    }

    /// Starts a rebalance, which requires every member to rejoin.
    void prepare(ClassicGroup group, CoordinatorResult result) {
        if (group.isIn(GroupState.COMPLETING_REBALANCE)) {
            group.members().forEach(member -> member.assignment(ClassicMember.NO_ASSIGNMENT));
            completePendingSyncs(group, ErrorCode.REBALANCE_IN_PROGRESS, result);
        }
        group.assigning(false);
        group.pendingSync().clear();
        result.cancel(new ClassicTimer.Sync(group.groupId()));

        boolean isInitial = group.isEmpty();
        group.transitionTo(GroupState.PREPARING_REBALANCE, result.nowMs());
        if (isInitial) {
            int delayMs = settings.initialRebalanceDelayMs();
            group.initialWait(delayMs, Math.max(group.rebalanceTimeoutMs() - delayMs, 0));
            result.schedule(new ClassicTimer.Join(group.groupId()), delayMs);
        } else if (group.allJoined()) {
            completeJoin(group, result);
        } else {
            result.schedule(new ClassicTimer.Join(group.groupId()), group.rebalanceTimeoutMs());
        }
    }

    void completeJoinIfAllJoined(ClassicGroup group, CoordinatorResult result) {
        boolean isInitial = group.previousState() == GroupState.EMPTY;
        if (group.isIn(GroupState.PREPARING_REBALANCE) && !isInitial && group.allJoined()) {
            completeJoin(group, result);
        }
    }

    /// Handles the timeout of the join phase.
    void onJoinTimer(ClassicGroup group, CoordinatorResult result) {
        if (!group.isIn(GroupState.PREPARING_REBALANCE)) {
            return;
        }
        boolean isInitial = group.previousState() == GroupState.EMPTY;
        int remainingMs = group.initialRemainingMs();
        if (isInitial && group.newMemberAdded() && remainingMs != 0) {
            // Members are still joining, so extend the delay, up to the rebalance timeout.
            group.newMemberAdded(false);
            int delayMs = Math.min(settings.initialRebalanceDelayMs(), remainingMs);
            int leftMs = Math.max(remainingMs - group.initialDelayMs(), 0);
            group.initialWait(delayMs, leftMs);
            result.schedule(new ClassicTimer.Join(group.groupId()), delayMs);
        } else {
            completeJoin(group, result);
        }
    }

    /// Completes the join phase with the members that have rejoined. Static members that have not
    /// rejoined remain in the group until their sessions expire.
    void completeJoin(ClassicGroup group, CoordinatorResult result) {
        result.cancel(new ClassicTimer.Join(group.groupId()));
        group.initialWait(0, 0);
        for (ClassicMember member : List.copyOf(group.members())) {
            if (!member.awaitsJoin() && !member.isStatic()) {
                logRemoval(
                        group,
                        member,
                        "it did not rejoin within the rebalance timeout of "
                                + group.rebalanceTimeoutMs()
                                + " ms",
                        result);
                removeMember(group, member, result);
            }
        }
        if (!group.electJoinedLeader() && group.size() > 0) {
            // No member has rejoined. Wait for the sessions to expire.
            result.schedule(
                    new ClassicTimer.Join(group.groupId()),
                    Math.max(group.rebalanceTimeoutMs(), JOIN_RECHECK_MS_MIN));
            return;
        }
        group.beginGeneration(result.nowMs());
        CoordinatorMoment.GENERATION_BEGUN.reach();
        if (group.isEmpty()) {
            result.appendWithoutReplay(ClassicRecords.group(group, Map.of()));
            return;
        }
        for (ClassicMember member : group.members()) {
            respondToJoin(group, member, joinResponse(group, member, false), result);
            ClassicSessions.extend(group, member, result);
            member.isNew(false);
            group.pendingSync().add(member.memberId());
        }
        result.schedule(new ClassicTimer.Sync(group.groupId()), group.rebalanceTimeoutMs());
    }

    /// Removes the members that did not send SyncGroup in time and starts a rebalance.
    void onSyncTimer(ClassicGroup group, CoordinatorResult result) {
        boolean isSyncing =
                group.isIn(GroupState.COMPLETING_REBALANCE) || group.isIn(GroupState.STABLE);
        if (!isSyncing || group.pendingSync().isEmpty()) {
            return;
        }
        for (String memberId : List.copyOf(group.pendingSync())) {
            ClassicMember member = group.member(memberId);
            if (member != null) {
                logRemoval(
                        group,
                        member,
                        "it did not send SyncGroup within the rebalance timeout of "
                                + group.rebalanceTimeoutMs()
                                + " ms",
                        result);
                removeMember(group, member, result);
            }
        }
        prepare(group, result);
    }

    /// Handles the session timeout of a member, or of a pending member that never joined with its
    /// ID.
    void onSessionTimer(ClassicGroup group, String memberId, CoordinatorResult result) {
        if (group.isPendingJoin(memberId)) {
            group.remove(memberId);
            completeJoinIfLastMissing(group, result);
            return;
        }
        ClassicMember member = group.member(memberId);
        if (member == null || member.isAwaitingResponse()) {
            return;
        }
        logRemoval(
                group,
                member,
                "no heartbeat within the session timeout of "
                        + member.joinOptions().sessionTimeoutMs()
                        + " ms",
                result);
        removeMember(group, member, result);
        if (group.isIn(GroupState.STABLE) || group.isIn(GroupState.COMPLETING_REBALANCE)) {
            advance(group, result);
        } else {
            completeJoinIfLastMissing(group, result);
        }
    }

    private static void logRemoval(
            ClassicGroup group, ClassicMember member, String reason, CoordinatorResult result) {
        result.log(
                "Member "
                        + member.memberId()
                        + " in group "
                        + group.groupId()
                        + " has failed and was removed (host "
                        + member.identity().clientHost()
                        + "): "
                        + reason);
    }

    /// Removes a member and fails its pending requests.
    void removeMember(ClassicGroup group, ClassicMember member, CoordinatorResult result) {
        respondToJoin(
                group, member, JoinGroup.errorResponse("", ErrorCode.UNKNOWN_MEMBER_ID), result);
        respondToSync(
                member,
                new SyncGroupResponse().errorCode(ErrorCode.UNKNOWN_MEMBER_ID.code()),
                result);
        ClassicSessions.cancel(group, member.memberId(), result);
        group.remove(member.memberId());
    }

    /// Completes all pending SyncGroup requests with each member's assignment, or with `error`.
    void completePendingSyncs(ClassicGroup group, ErrorCode error, CoordinatorResult result) {
        for (ClassicMember member : group.members()) {
            var response =
                    new SyncGroupResponse().errorCode(error.code()).assignment(member.assignment());
            if (error == ErrorCode.NONE) {
                response.protocolType(group.protocolTypeOrNull())
                        .protocolName(group.protocolName());
            }
            if (respondToSync(member, response, result)) {
                // The session timer may have fired, and been ignored, while the request was
                // pending.
                ClassicSessions.extend(group, member, result);
            }
        }
    }

    static void respondToJoin(
            ClassicGroup group,
            ClassicMember member,
            JoinGroupResponse response,
            CoordinatorResult result) {
        ResponseFuture<JoinGroupResponse> join = member.join();
        if (join != null) {
            result.complete(join, response);
            group.awaitJoin(member, null);
        }
    }

    static boolean respondToSync(
            ClassicMember member, SyncGroupResponse response, CoordinatorResult result) {
        ResponseFuture<SyncGroupResponse> sync = member.sync();
        if (sync == null) {
            return false;
        }
        result.complete(sync, response);
        member.sync(null);
        return true;
    }

    /// Builds the JoinGroup response for a member of the current generation. Only the leader
    /// receives the member list.
    static JoinGroupResponse joinResponse(
            ClassicGroup group, ClassicMember member, boolean skipAssignment) {
        return joinResponse(
                group,
                member.memberId(),
                group.isLeader(member.memberId()) ? memberList(group) : new ArrayList<>(),
                skipAssignment);
    }

    static JoinGroupResponse joinResponse(
            ClassicGroup group,
            String memberId,
            List<JoinGroupResponse.JoinGroupResponseMember> members,
            boolean skipAssignment) {
        String leaderId = group.leaderId();
        return new JoinGroupResponse()
                .memberId(memberId)
                .members(members)
                .generationId(group.generation())
                .protocolType(group.protocolTypeOrNull())
                .protocolName(group.protocolName())
                .leader(leaderId == null ? "" : leaderId)
                .skipAssignment(skipAssignment);
    }

    private static List<JoinGroupResponse.JoinGroupResponseMember> memberList(ClassicGroup group) {
        var memberList = new ArrayList<JoinGroupResponse.JoinGroupResponseMember>(group.size());
        String protocolName = group.protocolName();
        for (ClassicMember member : group.members()) {
            memberList.add(
                    new JoinGroupResponse.JoinGroupResponseMember()
                            .memberId(member.memberId())
                            .groupInstanceId(member.instanceId())
                            .metadata(
                                    protocolName == null
                                            ? ClassicMember.NO_ASSIGNMENT
                                            : member.metadata(protocolName)));
        }
        return memberList;
    }

    private void completeJoinIfLastMissing(ClassicGroup group, CoordinatorResult result) {
        if (group.isIn(GroupState.PREPARING_REBALANCE) && group.allJoined()) {
            completeJoin(group, result);
        }
    }
}
