package dev.odradek.raft.driver;

import dev.odradek.raft.record.OffsetAndEpoch;

/// A snapshot that is passed to a listener, valid until the listener's method returns. It is read
/// from disk during iteration, and can be iterated only once.
public interface SnapshotContents extends Iterable<CommittedBatch> {
    /// Returns the snapshot's end offset and the epoch of its last record.
    OffsetAndEpoch id();

    /// Returns the append time of the last included record in milliseconds since the Unix epoch, or
    /// 0 if unknown.
    long lastContainedLogTimestampMs();
}
