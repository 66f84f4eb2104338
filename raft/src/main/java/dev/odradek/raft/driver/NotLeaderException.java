package dev.odradek.raft.driver;

/// Thrown by an append for an epoch in which this node is not, or is no longer, the leader. Nothing
/// was appended.
public final class NotLeaderException extends RuntimeException {
    private final LeaderAndEpoch leader;

    public NotLeaderException(LeaderAndEpoch leader) {
        super("This node is not the quorum leader; the last known leader is " + leader);
        this.leader = leader;
    }

    /// Returns the leader and epoch that this node knows.
    public LeaderAndEpoch leader() {
        return leader;
    }
}
