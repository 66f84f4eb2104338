package dev.odradek.broker.partition;

import dev.odradek.log.PartitionLog;
import dev.odradek.log.epoch.LeaderEpochs;
import dev.odradek.log.remote.RemotePartitionId;
import dev.odradek.log.remote.RemoteSegment;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Looks up offsets, timestamps and replica state in remote storage. The remote part of a log
/// extends from its log start offset to its local start offset.
///
/// Thread-safe; no method blocks. Futures complete on an arbitrary thread, or never if the store
/// hangs, so callers need a timeout. Canceling a future abandons its lookup.
public interface RemoteLookups {
    /// The lookups of a node without tiered storage, whose logs have no remote part.
    RemoteLookups NONE = new NoRemoteLookups();

    /// The state of a log at the end of its remote part, from which a follower starts.
    ///
    /// @param nextOffset the first offset to replicate
    /// @param epochs the leader epochs below `nextOffset`
    /// @param producerSnapshot the producer state at `nextOffset`, in the format of a snapshot file
    @SuppressWarnings("ArrayRecordComponent") // Instances are never compared or modified.
    record LogState(long nextOffset, LeaderEpochs epochs, byte[] producerSnapshot) {}

    /// Whether this node has tiered storage.
    boolean isEnabled();

    /// The timeout of searches whose request has none (`remote.list.offsets.request.timeout.ms`).
    long searchTimeoutMs();

    /// Whether an empty follower skips the records that are already in remote storage
    /// (`follower.fetch.last.tiered.offset.enable`, KIP-1023).
    boolean followsFromLastTieredOffset();

    /// Finds the first record in the remote part of `log` whose timestamp is at least
    /// `timestampMs`. The result is [OffsetQuery#NO_MATCH] if there is none.
    CompletableFuture<OffsetQuery> findFirst(PartitionLog log, long timestampMs);

    /// Finds the first record with the largest timestamp in the remote part of `log`. The result is
    /// [OffsetQuery#NO_MATCH] if that timestamp is less than `timestampMsMin`.
    CompletableFuture<OffsetQuery> findLargest(PartitionLog log, long timestampMsMin);

    /// Returns the completely copied segments that contain `offset` or end just before it. They may
    /// hold records that the leader has truncated. Waits for the latest metadata if none is known.
    CompletableFuture<List<RemoteSegment>> segmentsAt(RemotePartitionId partition, long offset);

    /// Downloads the state of the log that `segment` was copied from. If that fails, the message of
    /// the exception describes the cause.
    ///
    /// @param nextOffset the offset after a batch of the segment. The records are downloaded too,
    ///   unless it is the last batch
    CompletableFuture<LogState> stateAt(RemoteSegment segment, long nextOffset);
}
