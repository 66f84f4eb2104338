package dev.odradek.broker.partition;

import dev.odradek.log.LogFailureException;
import dev.odradek.log.PartitionLog;

/// Looks up the timestamps of records for reports of consumer lag, which must not hang or fail.
public final class RecordTimestamps {
    private RecordTimestamps() {}

    /// Returns the timestamp of the batch that contains `offset`, or of the next batch. For a
    /// record that is only in remote storage, it is estimated without accessing the store. May read
    /// the log, so it must not run on an event loop.
    ///
    /// @return epoch ms, or -1 if unknown
    public static long at(Partition partition, long offset) {
        PartitionLog log = partition.log();
        if (log.tiering().hasRemoteRecords() && offset < log.localStartOffset()) {
            return partition.remote().lookups().estimateTimestampMs(log, offset);
        }
        if (log.isStalled()) {
            // The read could block the whole report, which is needed to show the stalled directory.
            return -1;
        }
        try {
            return partition.read(current -> current.timestampAt(offset));
        } catch (LogFailureException _) {
            // The log has already reported the failure.
            return -1;
        }
    }
}
