package dev.odradek.log.producer;

/// The source of an append, which determines the validation and how offsets are assigned.
public enum AppendOrigin {
    /// A producer. Sequence numbers and epochs are validated, and offsets are assigned.
    CLIENT,
    /// A coordinator on this node. Epochs are validated, and offsets are assigned.
    COORDINATOR,
    /// Replication from the leader. Batches are accepted unchanged.
    REPLICATION,
    /// The leader of the metadata quorum. The batches already have their offsets and epochs.
    RAFT_LEADER
}
