package dev.odradek.broker.tier.read;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.odradek.base.logging.RateLimitedLog;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.RemoteRead;
import dev.odradek.broker.partition.RemoteReader;
import dev.odradek.broker.partition.RemoteRecords;
import dev.odradek.broker.partition.RemoteWait;
import dev.odradek.broker.partition.Traffic;
import dev.odradek.broker.tier.read.BatchWindow.Batches;
import dev.odradek.broker.tier.store.SegmentCatalog;
import dev.odradek.log.LogOffsets;
import dev.odradek.log.LogTiering.LocalAborts;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.ReadBound;
import dev.odradek.log.index.AbortedTransaction;
import dev.odradek.log.remote.RemotePartitionId;
import dev.odradek.log.remote.RemoteSegments;
import dev.odradek.wire.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/// Serves reads from [ReadStreams], and adds the aborted transactions.
///
/// Thread-safe.
final class StreamingReader implements RemoteReader {
    private static final RateLimitedLog gaps =
            RateLimitedLog.forFailures(LoggerFactory.getLogger(StreamingReader.class));

    /// How often waiting fetches check whether the metadata has been loaded.
    private static final long METADATA_CHECK_MS = 50;

    private final ReadContext context;
    private final SegmentCatalog catalog;
    private final ReadStreams streams;
    private final LongSupplier waitMsMax;

    @GuardedBy("this")
    private @Nullable RemoteWait metadataCheck;

    StreamingReader(
            ReadContext context,
            SegmentCatalog catalog,
            ReadStreams streams,
            LongSupplier waitMsMax) {
        this.context = context;
        this.catalog = catalog;
        this.streams = streams;
        this.waitMsMax = waitMsMax;
    }

    @Override
    public int responseBytesMax() {
        return streams.pages().responseBytesMax();
    }

    @Override
    public long bufferBytes() {
        return streams.pages().heldBytes();
    }

    @Override
    public RemoteRead read(
            Partition partition,
            long offset,
            int bytesMax,
            ReadBound bound,
            boolean atLeastOneBatch) {
        return readBelow(
                partition.log().localStartOffset(),
                partition,
                offset,
                bytesMax,
                bound,
                atLeastOneBatch);
    }

    @Override
    public RemoteRead readCopy(Partition partition, long offset, int bytesMax) {
        long copiedEnd = partition.log().tiering().lastTieredOffset() + 1;
        return offset < copiedEnd
                ? readBelow(copiedEnd, partition, offset, bytesMax, ReadBound.LOG_END, true)
                : new RemoteRead.Empty();
    }

    /// @param remoteEnd the first offset that is not read from remote storage
    private RemoteRead readBelow(
            long remoteEnd,
            Partition partition,
            long offset,
            int bytesMax,
            ReadBound bound,
            boolean atLeastOneBatch) {
        PartitionLog local = partition.log();
        var id = new RemotePartitionId(local.topicId(), local.topicPartition());
        RemoteSegments segments = catalog.segments(id);
        if (segments == null || offset >= remoteEnd) {
            // In the second case, the log has just been restarted at a lower offset.
            return waiting(nextMetadataCheck(), ErrorCode.REPLICA_NOT_AVAILABLE);
        }
        LogOffsets offsets = local.offsets();
        var log =
                new RemoteLog(
                        id,
                        offsets,
                        remoteEnd,
                        segments,
                        context.gaps().result(id),
                        local.epochs(),
                        partition.meters());
        long untilOffset = Math.min(remoteEnd, bound.offset(offsets));
        return switch (streams.read(log, offset, untilOffset, bytesMax, atLeastOneBatch)) {
            case ReadStreams.Hit hit when hit.batches().slices().isEmpty() ->
                    new RemoteRead.Empty();
            case ReadStreams.Hit hit -> serve(partition, log, offset, bound, hit);
            case ReadStreams.Miss(RemoteWait arrival, ErrorCode error) -> waiting(arrival, error);
            case ReadStreams.Nothing.NO_ROOM -> new RemoteRead.Empty();
            case ReadStreams.Nothing.LOCAL -> new RemoteRead.Local(remoteEnd);
            case ReadStreams.NoSegment(long missing) -> noSegment(log, missing);
        };
    }

    /// All waiting fetches share one timer.
    private synchronized RemoteWait nextMetadataCheck() {
        if (metadataCheck == null) {
            var check = new RemoteWait();
            metadataCheck = check;
            context.timers()
                    .schedule(
                            METADATA_CHECK_MS,
                            () -> {
                                synchronized (this) {
                                    metadataCheck = null;
                                }
                                check.signal();
                            });
        }
        return metadataCheck;
    }

    /// OFFSET_OUT_OF_RANGE would make consumers skip records that another replica may still find.
    private RemoteRead noSegment(RemoteLog log, long offset) {
        if (log.needsGapCheck(offset)) {
            return waiting(context.gaps().check(log), ErrorCode.REPLICA_NOT_AVAILABLE);
        }
        gaps.warn(
                log.partition(),
                () ->
                        ("The remote log metadata of %s has no segment for offset %d, which is below"
                                        + " the local log start offset %d. Fetches fail with"
                                        + " REPLICA_NOT_AVAILABLE until the metadata arrives or the"
                                        + " log start offset advances")
                                .formatted(log.partition(), offset, log.localStartOffset()));
        return waiting(new RemoteWait(), ErrorCode.REPLICA_NOT_AVAILABLE);
    }

    private RemoteRead serve(
            Partition partition, RemoteLog log, long offset, ReadBound bound, ReadStreams.Hit hit) {
        Batches batches = hit.batches();
        AbortSearches searches = hit.stream().aborts();
        boolean isServed = false;
        try {
            List<AbortedTransaction> aborted = List.of();
            if (bound == ReadBound.LAST_STABLE && batches.hasTransactions()) {
                AbortSearches.State search = searches.get(context, log, batches.segment());
                if (search.aborts() == null) {
                    return waiting(search.arrival(), search.error());
                }
                aborted = aborted(partition, search.aborts(), offset, batches.nextOffset());
                if (aborted == null) {
                    var now = new RemoteWait();
                    now.signal();
                    return waiting(now, ErrorCode.NONE);
                }
            }
            if (bound == ReadBound.LAST_STABLE && hit.upcoming() != null) {
                var _ = searches.get(context, log, hit.upcoming());
            }
            if (batches.nextOffset() >= log.localStartOffset()) {
                streams.onEndReached(hit.stream());
            }
            RemoteRecords records = streams.pages().lend(batches.slices());
            isServed = true;
            log.meters().markNow(Traffic.REMOTE_FETCHES, 1);
            log.meters().markNow(Traffic.REMOTE_FETCH_BYTES, records.sizeBytes());
            return new RemoteRead.Found(records, aborted);
        } finally {
            if (!isServed) {
                Slices.release(batches.slices());
            }
        }
    }

    /// Returns the aborted transactions that overlap the offsets `[from, until)`, or null if local
    /// segments that the remote search did not cover have just been deleted.
    private static @Nullable List<AbortedTransaction> aborted(
            Partition partition, SegmentAborts remote, long from, long until) {
        var aborted = new ArrayList<AbortedTransaction>();
        if (remote.collect(from, until, aborted)) {
            return aborted;
        }
        LocalAborts local = partition.read(log -> log.tiering().abortedTransactions(from, until));
        if (local.searchedFromOffset() > remote.searchedUntil()) {
            return null;
        }
        for (AbortedTransaction each : local.transactions()) {
            if (each.lastOffset() >= remote.searchedUntil()) {
                aborted.add(each);
            }
        }
        return aborted;
    }

    private RemoteRead waiting(RemoteWait arrival, ErrorCode error) {
        return new RemoteRead.Waiting(arrival, waitMsMax.getAsLong(), error);
    }
}
