package dev.odradek.balance.report;

/// The role in which a replica was measured, which determines how far its rates can be trusted. The
/// ordinal is sent to the controller, so the order must not change.
public enum ReplicaRole {
    /// Has led long enough for its rates to be those of the partition.
    LEADER,
    /// Has become the leader recently, so clients may not have found it yet.
    NEW_LEADER,
    /// Follows as a member of the ISR.
    FOLLOWER,
    /// Is not in the ISR, or has just joined it. Its log grows at the copy rate, so it reports no
    /// write rate.
    CATCHING_UP,
    /// Is no longer on the broker.
    REMOVED
}
