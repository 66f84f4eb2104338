package dev.odradek.broker.partition;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.odradek.broker.partition.TestTiering.Copy;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.checkpoint.CorruptCheckpointException;
import dev.odradek.log.checkpoint.EpochCheckpoint;
import dev.odradek.log.epoch.LeaderEpochs;
import dev.odradek.log.remote.IndexType;
import dev.odradek.log.remote.RemotePartitionId;
import dev.odradek.log.remote.RemoteSegment;
import dev.odradek.log.remote.RemoteSegments;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/// Lookups whose searches complete when the test says so, and whose states come from [#copies].
public final class ScriptedLookups implements RemoteLookups {
    public static final long SEARCH_TIMEOUT_MS = 30_000;

    public final List<CompletableFuture<OffsetQuery>> searches = new ArrayList<>();
    public final List<Copy> copies = new ArrayList<>();
    public final List<Download> downloads = new ArrayList<>();

    /// Decides the outcome of each new download.
    public Consumer<Download> onDownload = Download::succeed;

    public boolean followsFromLastTieredOffset;

    public record Download(Copy copy, long nextOffset, CompletableFuture<LogState> result) {
        public void succeed() {
            try {
                var epochs =
                        LeaderEpochs.of(EpochCheckpoint.decode(copy.index(IndexType.LEADER_EPOCH)));
                result.complete(
                        new LogState(
                                nextOffset,
                                epochs.truncateFromEnd(nextOffset),
                                nextOffset > copy.segment().endOffset()
                                        ? copy.index(IndexType.PRODUCER_SNAPSHOT)
                                        : new byte[0]));
            } catch (CorruptCheckpointException e) {
                throw new AssertionError(e);
            }
        }
    }

    @Override
    public boolean isEnabled() {
        return true;
    }

    @Override
    public long searchTimeoutMs() {
        return SEARCH_TIMEOUT_MS;
    }

    @Override
    public boolean followsFromLastTieredOffset() {
        return followsFromLastTieredOffset;
    }

    @Override
    public CompletableFuture<OffsetQuery> findFirst(PartitionLog log, long timestampMs) {
        searches.add(new CompletableFuture<>());
        return searches.getLast();
    }

    @Override
    public CompletableFuture<OffsetQuery> findLargest(PartitionLog log, long timestampMsMin) {
        return findFirst(log, timestampMsMin);
    }

    @Override
    public CompletableFuture<List<RemoteSegment>> segmentsAt(
            RemotePartitionId partition, long offset) {
        RemoteSegments segments = RemoteSegments.EMPTY;
        for (Copy copy : copies) {
            if (copy.segment().partition().equals(partition)) {
                segments = segments.with(copy.segment());
            }
        }
        return completedFuture(segments.finishedAt(offset));
    }

    @Override
    public CompletableFuture<LogState> stateAt(RemoteSegment segment, long nextOffset) {
        Copy copy =
                copies.stream()
                        .filter(each -> each.segment().equals(segment))
                        .findFirst()
                        .orElseThrow();
        var download = new Download(copy, nextOffset, new CompletableFuture<>());
        downloads.add(download);
        onDownload.accept(download);
        return download.result();
    }
}
