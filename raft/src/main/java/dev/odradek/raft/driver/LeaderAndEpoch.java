package dev.odradek.raft.driver;

/// The quorum leader and epoch that this node knows.
///
/// @param leaderId the node ID of the leader, or [#UNKNOWN_LEADER]
/// @param epoch this node's current epoch
public record LeaderAndEpoch(int leaderId, int epoch) {
    /// The leader ID of an epoch without a known leader.
    public static final int UNKNOWN_LEADER = -1;

    public static LeaderAndEpoch unknown(int epoch) {
        return new LeaderAndEpoch(UNKNOWN_LEADER, epoch);
    }

    public boolean isKnown() {
        return leaderId != UNKNOWN_LEADER;
    }

    public boolean isLeader(int nodeId) {
        return isKnown() && leaderId == nodeId;
    }
}
