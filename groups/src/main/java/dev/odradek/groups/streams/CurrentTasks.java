package dev.odradek.groups.streams;

import dev.odradek.groups.heartbeat.MemberEpochs;
import java.util.HashMap;

/// The current assignment and reconciliation state of a member.
///
/// @param epoch the target assignment epoch that the member has reached
/// @param previousEpoch the member's previous epoch, kept because the member may not have received
///   the latest epoch yet
/// @param revoking the tasks pending revocation
record CurrentTasks(
        int epoch,
        int previousEpoch,
        StreamsMemberState state,
        AssignedTasks assigned,
        AssignedTasks revoking) {
    /// The state of a joining member.
    static final CurrentTasks EMPTY =
            new CurrentTasks(
                    0, 0, StreamsMemberState.STABLE, AssignedTasks.NONE, AssignedTasks.NONE);

    /// The state of a member whose records are being deleted.
    static final CurrentTasks DELETED =
            new CurrentTasks(
                    MemberEpochs.LEAVING,
                    MemberEpochs.LEAVING,
                    StreamsMemberState.STABLE,
                    AssignedTasks.NONE,
                    AssignedTasks.NONE);

    /// Returns the state of a static member that has left and may return. It has closed all its
    /// tasks, so none is pending revocation. The assignment epochs are reset, because the next
    /// member with its instance ID starts at epoch 0.
    CurrentTasks leftTemporarily() {
        var active = new HashMap<>(assigned.active());
        active.replaceAll((_, _) -> MemberEpochs.JOINING);
        return new CurrentTasks(
                MemberEpochs.LEAVING_TEMPORARILY,
                previousEpoch,
                state,
                new AssignedTasks(active, assigned.standby(), assigned.warmup()),
                AssignedTasks.NONE);
    }

    boolean isReconciledTo(int targetEpoch) {
        return state == StreamsMemberState.STABLE && epoch == targetEpoch;
    }
}
