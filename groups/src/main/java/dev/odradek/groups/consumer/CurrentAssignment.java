package dev.odradek.groups.consumer;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/// What a member has.
///
/// @param epoch of the target assignment that it has come to;
///   [dev.odradek.groups.heartbeat.MemberEpochs#LEAVING_TEMPORARILY] while a static member is away
/// @param previousEpoch before that: it may not have heard of the newest yet
/// @param assigned partitions that it may read, with the epoch in which it got each
/// @param revoking partitions that it has been told to give up, with the same
record CurrentAssignment(
        int epoch,
        int previousEpoch,
        MemberState state,
        Map<TopicPartitionId, Integer> assigned,
        Map<TopicPartitionId, Integer> revoking) {
    static final CurrentAssignment NOTHING =
            new CurrentAssignment(0, -1, MemberState.STABLE, Map.of(), Map.of());

    CurrentAssignment {
        assigned = Collections.unmodifiableMap(new TreeMap<>(assigned));
        revoking = Collections.unmodifiableMap(new TreeMap<>(revoking));
    }

    boolean isReconciledTo(int targetEpoch) {
        return state == MemberState.STABLE && epoch == targetEpoch;
    }
}
