package dev.odradek.groups.heartbeat;

import dev.odradek.groups.directory.Group;
import dev.odradek.groups.directory.GroupType;
import dev.odradek.groups.heartbeat.MemberTimer.Kind;
import dev.odradek.groups.shard.CoordinatorResult;

/// Starts and cancels each [MemberTimer], and decides whether an expired timer removes its member.
public final class MemberTimers {
    private MemberTimers() {}

    /// Restarts the member's session timeout.
    public static void awaitHeartbeat(
            Group group, String memberId, int sessionTimeoutMs, CoordinatorResult result) {
        result.schedule(MemberTimer.of(Kind.SESSION, group, memberId), sessionTimeoutMs);
    }

    /// Restarts the member's rebalance timeout if it is revoking, and cancels it otherwise.
    public static void awaitRevocation(
            Group group, HeartbeatMember member, CoordinatorResult result) {
        var timer = MemberTimer.of(Kind.REVOCATION, group, member.memberId());
        if (member.isRevoking()) {
            result.schedule(timer, member.rebalanceTimeoutMs());
        } else {
            result.cancel(timer);
        }
    }

    /// Cancels all timers of the member.
    public static void cancel(Group group, String memberId, CoordinatorResult result) {
        for (Kind kind : Kind.values()) {
            result.cancel(MemberTimer.of(kind, group, memberId));
        }
    }

    /// Handles an expired timer, and logs why the member is removed.
    ///
    /// @return whether the caller must remove the member; false if the timer is obsolete
    public static boolean expire(
            MemberTimer timer, HeartbeatMember member, CoordinatorResult result) {
        if (timer.kind() == Kind.REVOCATION && !member.isRevoking()) {
            return false;
        }
        String assigned = timer.type() == GroupType.STREAMS ? "tasks" : "partitions";
        String inTime = " within the rebalance timeout of " + member.rebalanceTimeoutMs() + " ms";
        String reason =
                switch (timer.kind()) {
                    case SESSION -> "no heartbeat within the session timeout";
                    case REVOCATION -> "it did not revoke its " + assigned + inTime;
                    case JOIN -> "it did not rejoin" + inTime;
                    case SYNC -> "it did not send SyncGroup" + inTime;
                };
        result.log(
                "Member %s in group %s has failed and was removed (host %s): %s"
                        .formatted(
                                member.memberId(), timer.groupId(), member.clientHost(), reason));
        return true;
    }
}
