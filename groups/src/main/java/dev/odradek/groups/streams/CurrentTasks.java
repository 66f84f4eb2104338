package dev.odradek.groups.streams;

import dev.odradek.groups.heartbeat.MemberEpochs;

/// The current assignment and reconciliation state of a member.
///
/// @param epoch the target assignment epoch that the member has reached
/// @param previousEpoch the member's previous epoch, kept because the member may not have received
///   the latest epoch yet
/// @param revoking the tasks pending revocation
record CurrentTasks(
        int epoch,
        int previousEpoch,
        MemberState state,
        AssignedTasks assigned,
        AssignedTasks revoking) {
    /// The state of a joining member.
    static final CurrentTasks EMPTY =
            new CurrentTasks(0, 0, MemberState.STABLE, AssignedTasks.NONE, AssignedTasks.NONE);

    /// The state of a member whose records are being deleted.
    static final CurrentTasks DELETED =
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
