package dev.odradek.broker.coordinator;

/// Where a shard of a coordinator stands.
public enum ShardState {
    /// It reads what its partition holds.
    LOADING,
    /// It answers.
    ACTIVE,
    /// It could not be loaded, and will be tried again.
    FAILED,
    /// It is another broker's, or the node stops.
    CLOSED
}
