package dev.odradek.log.remote;

/// The files that are stored with a remote segment, each in the format of its local file.
public enum IndexType {
    OFFSET,
    TIMESTAMP,
    /// The producer state at the end of the segment.
    PRODUCER_SNAPSHOT,
    /// The leader epoch checkpoint, from the start of the log to the end of the segment.
    LEADER_EPOCH,
    /// Absent if no transaction was aborted in the segment.
    TRANSACTION
}
