package dev.odradek.groups.classic;

import dev.odradek.groups.directory.GroupDirectory;
import dev.odradek.groups.shard.CoordinatorResult;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.LeaveGroupRequest;
import dev.odradek.wire.message.LeaveGroupRequest.MemberIdentity;
import dev.odradek.wire.message.LeaveGroupResponse;
import dev.odradek.wire.message.LeaveGroupResponse.MemberResponse;

/// Handles LeaveGroup, sent by departing members or by an administrator who removes static members
/// by instance ID.
///
/// Source: Kafka 4.3.1 GroupMetadataManager.classicGroupLeave.
public final class LeaveGroup {
    private final GroupDirectory directory;
    private final Rebalances rebalances;

    LeaveGroup(GroupDirectory directory, Rebalances rebalances) {
        this.directory = directory;
        this.rebalances = rebalances;
    }

    /// @param request lists the departing members, even for versions that carry a single member ID
    public LeaveGroupResponse leave(LeaveGroupRequest request, CoordinatorResult result) {
        var response = new LeaveGroupResponse();
        ClassicGroup group =
                directory.get(request.groupId()) instanceof ClassicGroup known ? known : null;
        if (group != null && group.isIn(GroupState.DEAD)) {
            return response.errorCode(ErrorCode.COORDINATOR_NOT_AVAILABLE.code());
        }
        boolean anyLeft = false;
        for (MemberIdentity leaving : request.members()) {
            ErrorCode error =
                    group == null ? ErrorCode.UNKNOWN_MEMBER_ID : remove(group, leaving, result);
            anyLeft |= error == ErrorCode.NONE;
            response.members()
                    .add(
                            new MemberResponse()
                                    .memberId(leaving.memberId())
                                    .groupInstanceId(leaving.groupInstanceId())
                                    .errorCode(error.code()));
        }
        if (group != null && anyLeft) {
            switch (group.state()) {
                case STABLE, COMPLETING_REBALANCE -> rebalances.advance(group, result);
                case PREPARING_REBALANCE -> rebalances.completeJoinIfAllJoined(group, result);
                case EMPTY, DEAD -> {}
            }
        }
        return response;
    }

    private ErrorCode remove(ClassicGroup group, MemberIdentity leaving, CoordinatorResult result) {
        String memberId = leaving.memberId();
        String instanceId = leaving.groupInstanceId();
        if (memberId.isEmpty()) {
            String holder = instanceId == null ? null : group.memberIdOfInstance(instanceId);
            memberId = holder == null ? "" : holder;
        } else if (group.isPendingJoin(memberId)) {
            group.remove(memberId);
            ClassicSessions.cancel(group, memberId, result);
            return ErrorCode.NONE;
        }
        ErrorCode error = group.checkMember(memberId, instanceId);
        ClassicMember member = group.member(memberId);
        if (error == ErrorCode.NONE && member != null) {
            rebalances.removeMember(group, member, result);
        }
        return error;
    }
}
