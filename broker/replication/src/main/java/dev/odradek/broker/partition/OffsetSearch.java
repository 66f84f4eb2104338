package dev.odradek.broker.partition;

import dev.odradek.log.LogFailureException;
import dev.odradek.log.OffsetForTime;
import dev.odradek.log.PartitionLog;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.ListOffsetsRequest;
import dev.odradek.wire.record.OversizedRecordException;
import java.util.concurrent.CompletableFuture;

/// Searches the local and remote records of a partition by timestamp.
///
/// The local segments are searched first. A segment that local retention deletes in the meantime is
/// then covered by the remote search, whose result takes precedence because its offset is lower.
public final class OffsetSearch {
    private OffsetSearch() {}

    /// Searches the local segments, and starts a remote search if one is needed. Blocks on the
    /// disk, so it must not run on an event loop, but never waits for the store.
    ///
    /// @param timestamp epoch ms, or [OffsetForTime#MAX_TIMESTAMP]
    /// @return a future that is already complete unless the store is needed. It never fails. To
    ///   abandon the search, for example on a timeout, the caller completes it
    public static CompletableFuture<OffsetQuery> start(
            Partition partition, long timestamp, ListOffsetsRequest request) {
        OffsetBound bound = OffsetBound.of(partition, request);
        OffsetQuery result = searchLocally(partition, timestamp);
        PartitionLog log = partition.log();
        if (!(result instanceof OffsetQuery.Found local) || !log.tiering().hasRemoteRecords()) {
            return CompletableFuture.completedFuture(bound.apply(result));
        }
        RemoteLookups lookups = partition.remote().lookups();
        CompletableFuture<OffsetQuery> remote =
                timestamp == OffsetForTime.MAX_TIMESTAMP
                        ? lookups.findLargest(log, Math.max(0, local.timestampMs()))
                        : lookups.findFirst(log, timestamp);
        CompletableFuture<OffsetQuery> combined =
                remote.thenApply(
                        found -> bound.apply(found.equals(OffsetQuery.NO_MATCH) ? local : found));
        var _ = combined.whenComplete((_, _) -> remote.cancel(false));
        return combined;
    }

    private static OffsetQuery searchLocally(Partition partition, long timestamp) {
        try {
            return OffsetQuery.Found.of(partition.read(log -> log.offsetForTimestamp(timestamp)));
        } catch (LogFailureException _) {
            return new OffsetQuery.Failed(partition.logFailureError());
        } catch (OversizedRecordException _) {
            return new OffsetQuery.Failed(ErrorCode.INVALID_RECORD);
        }
    }
}
