package dev.odradek.groups.classic;

import dev.odradek.groups.shard.CoordinatorResult;

/// Schedules and cancels the session timers of classic group members.
final class ClassicSessions {
    private ClassicSessions() {}

    /// Restarts the member's session timeout.
    static void extend(ClassicGroup group, ClassicMember member, CoordinatorResult result) {
        extend(group, member.memberId(), member.joinOptions().sessionTimeoutMs(), result);
    }

    static void extend(
            ClassicGroup group, String memberId, int timeoutMs, CoordinatorResult result) {
        result.schedule(new ClassicTimer.Session(group.groupId(), memberId), timeoutMs);
    }

    static void cancel(ClassicGroup group, String memberId, CoordinatorResult result) {
        result.cancel(new ClassicTimer.Session(group.groupId(), memberId));
    }
}
