package dev.odradek.broker.coordinator;

/// The lifecycle state of a coordinator shard.
public enum ShardState {
    /// The shard is replaying its partition.
    LOADING,
    /// The shard is serving requests.
    ACTIVE,
    /// The shard failed to load and will be retried.
    FAILED,
    /// The shard was unloaded: this broker no longer leads the partition, the shard is being
    /// reloaded, or the node is shutting down.
    CLOSED
}
