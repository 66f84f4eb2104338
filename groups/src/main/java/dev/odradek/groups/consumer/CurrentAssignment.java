package dev.odradek.groups.consumer;

import dev.odradek.wire.PartitionId;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/// The current assignment of a member.
///
/// @param epoch the target assignment epoch that the member has reached;
///   [dev.odradek.groups.heartbeat.MemberEpochs#LEAVING_TEMPORARILY] while a static member has left
///   temporarily
/// @param previousEpoch the member's previous epoch, kept because the member may not have received
///   the latest epoch yet
/// @param assigned the partitions that the member may consume, with the epoch in which each was
///   assigned
/// @param revoking the partitions pending revocation, with the epoch in which each was assigned
record CurrentAssignment(
        int epoch,
        int previousEpoch,
        MemberState state,
        Map<PartitionId, Integer> assigned,
        Map<PartitionId, Integer> revoking) {
    static final CurrentAssignment EMPTY =
            new CurrentAssignment(0, -1, MemberState.STABLE, Map.of(), Map.of());

    CurrentAssignment {
        assigned = Collections.unmodifiableMap(new TreeMap<>(assigned));
        revoking = Collections.unmodifiableMap(new TreeMap<>(revoking));
    }

    boolean isReconciledTo(int targetEpoch) {
        return state == MemberState.STABLE && epoch == targetEpoch;
    }
}
