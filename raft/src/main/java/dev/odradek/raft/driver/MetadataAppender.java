package dev.odradek.raft.driver;

import dev.odradek.raft.record.VersionedRecord;
import java.util.List;

/// The leader's write access to the metadata log, as the controller needs it.
public interface MetadataAppender {
    /// Appends the records as one batch that is committed atomically. May be called from any
    /// thread. Returns before the records are written. They are committed once
    /// [QuorumListener#onCommitted] has delivered the batch that contains the returned offset.
    /// Consecutive appends by one caller get consecutive offsets.
    ///
    /// @param epoch the epoch in which the caller was notified that it leads
    /// @param records at least one record
    /// @return the offset of the last record
    /// @throws NotLeaderException if this node is not the leader in `epoch`
    /// @throws BatchTooLargeException if the records do not fit into one batch of 8 MiB
    long append(int epoch, List<VersionedRecord> records);

    /// Resigns the leadership, for example if the caller cannot continue. Does nothing in another
    /// epoch.
    void resign(int epoch);
}
