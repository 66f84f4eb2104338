package dev.odradek.raft.store;

/// The behavior of a node at startup if its metadata directory has lost flushed records. The
/// remaining bytes are kept in every case.
public enum DamagePolicy {
    /// Fetches them again. For a node that never votes.
    FETCH,

    /// Fetches them again, and neither votes nor runs for election until it has them: its vote
    /// could elect a leader that lacks committed records.
    ABSTAIN_AND_FETCH,

    /// Refuses to start. For a voter without which the others cannot elect a leader.
    REFUSE;

    private static final int MAJORITY_WITHOUT_ONE = 3;

    /// @param controllers the number of controllers that the node's configuration names
    public static DamagePolicy of(boolean isController, int controllers) {
        return !isController
                ? FETCH
                : controllers >= MAJORITY_WITHOUT_ONE ? ABSTAIN_AND_FETCH : REFUSE;
    }
}
