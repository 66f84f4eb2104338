package dev.odradek.broker.partition;

import dev.odradek.log.PartitionLog;
import dev.odradek.log.remote.RemotePartitionId;
import dev.odradek.log.remote.RemoteSegment;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Implements [RemoteLookups#NONE], which finds nothing.
final class NoRemoteLookups implements RemoteLookups {
    @Override
    public boolean isEnabled() {
        return false;
    }

    @Override
    public long searchTimeoutMs() {
        return 0;
    }

    @Override
    public boolean followsFromLastTieredOffset() {
        return false;
    }

    @Override
    public CompletableFuture<OffsetQuery> findFirst(PartitionLog log, long timestampMs) {
        return CompletableFuture.completedFuture(OffsetQuery.NO_MATCH);
    }

    @Override
    public CompletableFuture<OffsetQuery> findLargest(PartitionLog log, long timestampMsMin) {
        return CompletableFuture.completedFuture(OffsetQuery.NO_MATCH);
    }

    @Override
    public CompletableFuture<List<RemoteSegment>> segmentsAt(
            RemotePartitionId partition, long offset) {
        return CompletableFuture.completedFuture(List.of());
    }

    @Override
    public CompletableFuture<LogState> stateAt(RemoteSegment segment, long nextOffset) {
        return CompletableFuture.failedFuture(
                new IllegalStateException("tiered storage is disabled on this broker"));
    }
}
