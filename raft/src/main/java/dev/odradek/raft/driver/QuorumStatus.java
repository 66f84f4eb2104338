package dev.odradek.raft.driver;

import dev.odradek.raft.core.RaftCore;
import dev.odradek.raft.core.ReplicaKey;
import dev.odradek.raft.record.OffsetAndEpoch;

/// The state of a metadata quorum replica at one point in time.
///
/// @param role Kafka's name for the role, such as `leader`, `follower` or `observer`
/// @param leaderId -1 if no leader is known
/// @param hasLiveLeader whether this replica leads, or follows a leader that responds
/// @param voted the candidate that this replica voted for in the epoch; node ID -1 if it has not
///   voted
/// @param highWatermark -1 until it is known
/// @param observers the number of observers that the leader knows; 0 on other replicas
/// @param isChangingVoters whether this replica leads and has an uncommitted voter change
/// @param isDamaged whether the files have damage, or a voter has yet to fetch what it lost
public record QuorumStatus(
        String role,
        int epoch,
        int leaderId,
        boolean hasLiveLeader,
        ReplicaKey voted,
        long highWatermark,
        OffsetAndEpoch logEnd,
        int voters,
        int observers,
        boolean isChangingVoters,
        boolean isDamaged) {
    /// Must be called on the quorum's task queue.
    static QuorumStatus of(RaftCore core, OffsetAndEpoch logEnd, boolean isDamaged, long nowMs) {
        ReplicaKey voted = core.voted();
        return new QuorumStatus(
                core.roleName(),
                core.epoch(),
                core.leaderId(),
                core.hasLiveLeader(),
                voted == null ? ReplicaKey.of(-1) : voted,
                core.highWatermark(),
                logEnd,
                core.voters().last().size(),
                core.observerStates(nowMs).size(),
                core.isChangingVoters(),
                isDamaged);
    }
}
