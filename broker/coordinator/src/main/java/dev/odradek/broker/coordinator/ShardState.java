package dev.odradek.broker.coordinator;

/// The lifecycle state of a coordinator shard.
public enum ShardState {
    /// The shard is replaying its partition.
    LOADING,
    /// The shard is serving requests.
    ACTIVE,
    /// The shard failed to load and will be retried.
    FAILED,
    /// Another broker leads the partition, or the node is shutting down.
    CLOSED
}
