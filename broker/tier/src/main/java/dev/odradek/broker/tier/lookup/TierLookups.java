package dev.odradek.broker.tier.lookup;

import dev.odradek.base.disk.Disk;
import dev.odradek.broker.config.table.ReplicationSettings;
import dev.odradek.broker.config.table.TieredStorageSettings;
import dev.odradek.broker.metadata.LiveConfig;
import dev.odradek.broker.partition.OffsetQuery;
import dev.odradek.broker.partition.RemoteLookups;
import dev.odradek.broker.tier.lookup.RemoteBatches.Source;
import dev.odradek.broker.tier.read.ReaderPool;
import dev.odradek.broker.tier.read.RemoteIndexes;
import dev.odradek.broker.tier.store.SegmentCatalog;
import dev.odradek.broker.tier.store.SegmentStore;
import dev.odradek.broker.tier.store.StoreException;
import dev.odradek.broker.tier.store.StoreException.Kind;
import dev.odradek.broker.tier.store.StoreHealth;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.remote.CountedSegment;
import dev.odradek.log.remote.RemotePartitionId;
import dev.odradek.log.remote.RemoteSegment;
import dev.odradek.log.remote.RemoteSegments;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.record.OversizedRecordException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// The [RemoteLookups] of a broker with tiered storage.
public final class TierLookups implements RemoteLookups {
    private final SegmentStore store;
    private final SegmentCatalog catalog;
    private final RemoteIndexes indexes;
    private final StoreHealth health;
    private final Disk disk;
    private final Settings settings;
    // Separate queues, so that the searches of clients never delay replication.
    private final LookupQueue searches;
    private final LookupQueue states;

    /// The settings, all of which may change at run time.
    ///
    /// @param readerThreads the size of the [ReaderPool]
    public record Settings(
            IntSupplier readerThreads,
            LongSupplier searchTimeoutMs,
            BooleanSupplier followsFromLastTieredOffset) {
        public static Settings of(LiveConfig live) {
            return new Settings(
                    () -> live.current().get(TieredStorageSettings.REMOTE_LOG_READER_THREADS),
                    () ->
                            live.current()
                                    .get(
                                            TieredStorageSettings
                                                    .REMOTE_LIST_OFFSETS_REQUEST_TIMEOUT_MS),
                    () ->
                            live.current()
                                    .get(
                                            ReplicationSettings
                                                    .FOLLOWER_FETCH_LAST_TIERED_OFFSET_ENABLE));
        }
    }

    @FunctionalInterface
    private interface SearchMethod {
        OffsetQuery run(TimestampSearch search, Source source, CountedSegment firstCandidate)
                throws StoreException;
    }

    public TierLookups(
            SegmentStore store,
            SegmentCatalog catalog,
            ReaderPool readers,
            RemoteIndexes indexes,
            StoreHealth health,
            Disk disk,
            Settings settings) {
        this.store = store;
        this.catalog = catalog;
        this.indexes = indexes;
        this.health = health;
        this.disk = disk;
        this.settings = settings;
        IntSupplier half = () -> Math.ceilDiv(settings.readerThreads().getAsInt(), 2);
        this.searches = new LookupQueue(readers, half);
        this.states = new LookupQueue(readers, half);
    }

    @Override
    public boolean isEnabled() {
        return true;
    }

    @Override
    public long searchTimeoutMs() {
        return settings.searchTimeoutMs().getAsLong();
    }

    @Override
    public boolean followsFromLastTieredOffset() {
        return settings.followsFromLastTieredOffset().getAsBoolean();
    }

    @Override
    public CompletableFuture<OffsetQuery> findFirst(PartitionLog log, long timestampMs) {
        return search(log, timestampMs, TimestampSearch::first);
    }

    @Override
    public CompletableFuture<OffsetQuery> findLargest(PartitionLog log, long timestampMsMin) {
        return search(log, timestampMsMin, TimestampSearch::largest);
    }

    private CompletableFuture<OffsetQuery> search(
            PartitionLog log, long timestampMsMin, SearchMethod method) {
        long localStartOffset = log.localStartOffset();
        RemoteSegments segments = segments(log);
        if (segments == null) {
            return CompletableFuture.completedFuture(
                    new OffsetQuery.Failed(ErrorCode.REPLICA_NOT_AVAILABLE));
        }
        var search = new TimestampSearch(log, localStartOffset, segments, timestampMsMin);
        // A search for recent records must not be queued behind others that wait for the store.
        CountedSegment first = search.firstCandidate();
        if (search.hasGapBefore(first == null ? localStartOffset : first.startOffset())) {
            return CompletableFuture.completedFuture(
                    new OffsetQuery.Failed(ErrorCode.REPLICA_NOT_AVAILABLE));
        }
        if (first == null) {
            return CompletableFuture.completedFuture(OffsetQuery.NO_MATCH);
        }
        CompletableFuture<OffsetQuery> queued =
                searches.submit(isAbandoned -> run(method, search, source(isAbandoned), first));
        // Only a search that could not run fails here, and a retry may succeed.
        CompletableFuture<OffsetQuery> result =
                queued.exceptionally(_ -> new OffsetQuery.Failed(ErrorCode.REPLICA_NOT_AVAILABLE));
        var _ = result.whenComplete((_, _) -> queued.cancel(false));
        return result;
    }

    private OffsetQuery run(
            SearchMethod method, TimestampSearch search, Source source, CountedSegment first) {
        try {
            OffsetQuery found = method.run(search, source, first);
            if (!source.isAbandoned().getAsBoolean()) {
                health.onSuccess(StoreHealth.Operation.READ);
            }
            return found;
        } catch (StoreException e) {
            health.onFailure(StoreHealth.Operation.READ, e);
            // Clients retry the first error until their timeout, and report the second at once.
            return new OffsetQuery.Failed(
                    e.kind() == StoreException.Kind.UNAVAILABLE
                            ? ErrorCode.KAFKA_STORAGE_ERROR
                            : ErrorCode.UNKNOWN_SERVER_ERROR);
        } catch (OversizedRecordException _) {
            return new OffsetQuery.Failed(ErrorCode.INVALID_RECORD);
        }
    }

    @Override
    public CompletableFuture<List<RemoteSegment>> segmentsAt(
            RemotePartitionId partition, long offset) {
        RemoteSegments loaded = catalog.segments(partition);
        List<RemoteSegment> known = loaded == null ? List.of() : loaded.finishedAt(offset);
        // The leader may have read the record of a copy before this broker has.
        return known.isEmpty()
                ? catalog.latest(partition).thenApply(latest -> latest.finishedAt(offset))
                : CompletableFuture.completedFuture(known);
    }

    @Override
    public CompletableFuture<LogState> stateAt(RemoteSegment segment, long nextOffset) {
        return states.submit(isAbandoned -> {
            if (nextOffset > segment.endOffset()) {
                return LogStateReader.atEnd(store, segment);
            }
            RemoteSegments all = catalog.segments(segment.partition());
            if (all == null) {
                throw new StoreException(Kind.UNAVAILABLE, "The remote log metadata is not loaded");
            }
            return new LogStateReader(source(isAbandoned), disk).within(segment, nextOffset, all);
        });
    }

    private @Nullable RemoteSegments segments(PartitionLog log) {
        return catalog.segments(new RemotePartitionId(log.topicId(), log.topicPartition()));
    }

    private Source source(BooleanSupplier isAbandoned) {
        return new Source(store, indexes, isAbandoned);
    }
}
