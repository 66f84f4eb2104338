package dev.odradek.groups.streams;

import dev.odradek.groups.heartbeat.MemberEpochs;

/// What a member has, and how far it is.
///
/// @param epoch of the target assignment that it has come to
/// @param previousEpoch before that: it may not have heard of the newest yet
/// @param revoking tasks that it has been told to give up
record CurrentTasks(
        int epoch,
        int previousEpoch,
        MemberState state,
        AssignedTasks assigned,
        AssignedTasks revoking) {
    /// Of a member that joins.
    static final CurrentTasks NOTHING =
            new CurrentTasks(0, 0, MemberState.STABLE, AssignedTasks.NONE, AssignedTasks.NONE);

    /// Of a member that the log is about to forget.
    static final CurrentTasks GONE =
            new CurrentTasks(
                    MemberEpochs.LEAVING,
                    MemberEpochs.LEAVING,
                    MemberState.STABLE,
                    AssignedTasks.NONE,
                    AssignedTasks.NONE);

    boolean isReconciledTo(int targetEpoch) {
        return state == MemberState.STABLE && epoch == targetEpoch;
    }
}
