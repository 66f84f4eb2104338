package dev.odradek.broker.partition;

import dev.odradek.log.index.AbortedTransaction;
import dev.odradek.wire.ErrorCode;
import java.util.List;

/// The result of a [RemoteReader#read].
public sealed interface RemoteRead {
    /// Whole batches with valid checksums. The first may start before the requested offset.
    ///
    /// @param records not empty; the receiver must release them
    /// @param aborted the aborted transactions that overlap the records for a read up to the last
    ///   stable offset, otherwise an empty list
    record Found(RemoteRecords records, List<AbortedTransaction> aborted) implements RemoteRead {}

    /// The next batch exceeds the size limit or the bound of the read.
    record Empty() implements RemoteRead {}

    /// Compaction left no remote record at or after the requested offset. The next record is in the
    /// local log.
    ///
    /// @param offset the offset at which to read the log; greater than the requested one
    record Local(long offset) implements RemoteRead {}

    /// The records are not available yet.
    ///
    /// @param arrival signaled when another read may have a different result. The signal may never
    ///   come, for example while the fetch quota is exceeded
    /// @param waitMsMax how long a fetch waits for it (`remote.fetch.max.wait.ms`)
    /// @param error NONE, or a retriable error if the metadata is not loaded or the last attempt
    ///   failed. A client that received it at once would retry in a tight loop
    record Waiting(RemoteWait arrival, long waitMsMax, ErrorCode error) implements RemoteRead {}
}
