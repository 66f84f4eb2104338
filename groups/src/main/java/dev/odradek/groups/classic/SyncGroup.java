package dev.odradek.groups.classic;

import dev.odradek.groups.directory.GroupDirectory;
import dev.odradek.groups.shard.CoordinatorMoment;
import dev.odradek.groups.shard.CoordinatorResult;
import dev.odradek.groups.shard.ResponseFuture;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.SyncGroupRequest;
import dev.odradek.wire.message.SyncGroupResponse;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Handles SyncGroup: the leader submits the assignment and each member receives its part.
///
/// Source: Kafka 4.3.1 GroupMetadataManager.classicGroupSync.
public final class SyncGroup {
    private final GroupDirectory directory;
    private final Rebalances rebalances;
    private final Runnable onRebalanced;

    SyncGroup(GroupDirectory directory, Rebalances rebalances, Runnable onRebalanced) {
        this.directory = directory;
        this.rebalances = rebalances;
        this.onRebalanced = onRebalanced;
    }

    /// @param future receives the response; during a rebalance, only when the leader's assignment
    ///   is committed
    public void sync(
            SyncGroupRequest request,
            ResponseFuture<SyncGroupResponse> future,
            CoordinatorResult result) {
        if (!(directory.get(request.groupId()) instanceof ClassicGroup group) || group.isEmpty()) {
            result.complete(future, errorResponse(ErrorCode.UNKNOWN_MEMBER_ID));
            return;
        }
        ErrorCode error = check(group, request);
        ClassicMember member = group.member(request.memberId());
        if (error != ErrorCode.NONE || member == null) {
            result.complete(future, errorResponse(error));
            return;
        }
        switch (group.state()) {
            case PREPARING_REBALANCE, EMPTY, DEAD ->
                    result.complete(future, errorResponse(ErrorCode.REBALANCE_IN_PROGRESS));
            case COMPLETING_REBALANCE -> {
                // Complete any earlier SyncGroup that this member abandoned.
                Rebalances.respondToSync(
                        member, errorResponse(ErrorCode.REBALANCE_IN_PROGRESS), result);
                member.sync(future);
                markSynced(group, member, result);
                if (group.isLeader(member.memberId()) && !group.isAssigning()) {
                    assign(group, request, result);
                }
            }
            case STABLE -> {
                markSynced(group, member, result);
                // Kafka does not extend the session here, so it can expire a member that has just
                // received its assignment.
                ClassicSessions.extend(group, member, result);
                result.complete(
                        future,
                        new SyncGroupResponse()
                                .protocolType(group.protocolTypeOrNull())
                                .protocolName(group.protocolName())
                                .assignment(member.assignment()));
            }
        }
    }

    private void assign(ClassicGroup group, SyncGroupRequest request, CoordinatorResult result) {
        var assignments = new HashMap<String, byte[]>();
        group.members().forEach(m -> assignments.put(m.memberId(), ClassicMember.NO_ASSIGNMENT));
        request.assignments()
                .forEach(a -> assignments.computeIfPresent(a.memberId(), (_, _) -> a.assignment()));
        group.assigning(true);
        result.appendWithoutReplay(ClassicRecords.group(group, assignments));
        int generation = group.generation();
        result.whenCommitted(
                (error, next) -> onCommitted(group, generation, assignments, error, next));
    }

    private void onCommitted(
            ClassicGroup group,
            int generation,
            Map<String, byte[]> assignments,
            ErrorCode error,
            CoordinatorResult next) {
        // The group may have started another rebalance during the write.
        if (!group.isIn(GroupState.COMPLETING_REBALANCE) || group.generation() != generation) {
            return;
        }
        group.assigning(false);
        if (error == ErrorCode.NONE) {
            for (ClassicMember member : group.members()) {
                member.assignment(
                        assignments.getOrDefault(member.memberId(), ClassicMember.NO_ASSIGNMENT));
            }
            rebalances.completePendingSyncs(group, ErrorCode.NONE, next);
            group.transitionTo(GroupState.STABLE, next.nowMs());
            onRebalanced.run();
            CoordinatorMoment.REBALANCE_COMPLETED.reach();
        } else {
            group.members().forEach(member -> member.assignment(ClassicMember.NO_ASSIGNMENT));
            rebalances.completePendingSyncs(group, error, next);
            rebalances.prepare(group, next);
        }
    }

    private static void markSynced(
            ClassicGroup group, ClassicMember member, CoordinatorResult result) {
        group.pendingSync().remove(member.memberId());
        if (group.pendingSync().isEmpty()) {
            result.cancel(new ClassicTimer.Sync(group.groupId()));
        }
    }

    private static ErrorCode check(ClassicGroup group, SyncGroupRequest request) {
        if (group.isIn(GroupState.DEAD)) {
            return ErrorCode.COORDINATOR_NOT_AVAILABLE;
        }
        ErrorCode error = group.checkMember(request.memberId(), request.groupInstanceId());
        if (error != ErrorCode.NONE) {
            return error;
        }
        if (request.generationId() != group.generation()) {
            return ErrorCode.ILLEGAL_GENERATION;
        }
        return differs(request.protocolType(), group.protocolTypeOrNull())
                        || differs(request.protocolName(), group.protocolName())
                ? ErrorCode.INCONSISTENT_GROUP_PROTOCOL
                : ErrorCode.NONE;
    }

    /// Returns whether both values are non-null and different.
    private static boolean differs(@Nullable String requested, @Nullable String selected) {
        return requested != null && selected != null && !requested.equals(selected);
    }

    private static SyncGroupResponse errorResponse(ErrorCode error) {
        return new SyncGroupResponse().errorCode(error.code());
    }
}
