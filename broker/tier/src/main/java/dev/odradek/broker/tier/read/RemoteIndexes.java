package dev.odradek.broker.tier.read;

import dev.odradek.base.cache.BoundedCache;
import dev.odradek.base.cache.BoundedCache.IdleExpiry;
import dev.odradek.base.logging.RateLimitedLog;
import dev.odradek.broker.tier.store.SegmentStore;
import dev.odradek.broker.tier.store.StoreException;
import dev.odradek.broker.tier.store.StoreException.Kind;
import dev.odradek.log.index.AbortedTransaction;
import dev.odradek.log.index.TransactionIndex;
import dev.odradek.log.producer.SnapshotTransactions;
import dev.odradek.log.remote.IndexType;
import dev.odradek.log.remote.RemoteOffsetIndex;
import dev.odradek.log.remote.RemoteSegment;
import dev.odradek.log.remote.RemoteTimeIndex;
import dev.odradek.wire.codec.Uuid;
import java.util.List;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/// Searches the indexes of remote segments, which it downloads, validates and caches. An invalid
/// index is never cached.
///
/// Thread-safe. The searches block on the store, so call them in a task of the [ReaderPool].
public final class RemoteIndexes {
    private static final RateLimitedLog unusable =
            RateLimitedLog.forFailures(LoggerFactory.getLogger(RemoteIndexes.class));

    /// The estimated heap size of a cache entry without its content.
    private static final long ENTRY_BYTES = 200;

    private final SegmentStore store;
    private final BoundedCache<Key, Object> cache;

    private record Key(Uuid segmentId, IndexType type) {}

    private record Aborted(List<AbortedTransaction> transactions) {}

    public RemoteIndexes(
            SegmentStore store, LongSupplier cacheBytesMax, @Nullable IdleExpiry expiry) {
        this.store = store;
        this.cache = new BoundedCache<>(cacheBytesMax, expiry);
    }

    long cacheBytes() {
        return cache.weight();
    }

    /// Returns the byte position from which a scan finds `offset`. It is 0 if the index is missing
    /// or damaged. The index has no checksum, so the caller must check that a batch with a base
    /// offset of at most `offset` starts there, and otherwise call [#invalidate] and scan from 0.
    public int position(RemoteSegment segment, long offset) throws StoreException {
        if (offset <= segment.startOffset()) {
            return 0;
        }
        RemoteOffsetIndex index =
                loadOptional(
                        segment,
                        IndexType.OFFSET,
                        RemoteOffsetIndex.class,
                        content -> RemoteOffsetIndex.parse(segment, content));
        return index == null ? 0 : index.position(offset);
    }

    /// Returns the offset from which a scan finds the first record with a timestamp of at least
    /// `timestampMs`. It is the segment's start offset if the index is missing or damaged.
    public long offsetForTime(RemoteSegment segment, long timestampMs) throws StoreException {
        RemoteTimeIndex index =
                loadOptional(
                        segment,
                        IndexType.TIMESTAMP,
                        RemoteTimeIndex.class,
                        content -> RemoteTimeIndex.parse(segment, content));
        return index == null ? segment.startOffset() : index.floor(timestampMs).offset();
    }

    /// Returns the transactions whose abort markers are in the segment, in marker order.
    List<AbortedTransaction> abortedIn(RemoteSegment segment) throws StoreException {
        if (segment.transactionIndexEmpty()) {
            return List.of();
        }
        try {
            return load(
                            segment,
                            IndexType.TRANSACTION,
                            Aborted.class,
                            content -> parseAborted(segment, content))
                    .transactions();
        } catch (StoreException e) {
            if (e.kind() != Kind.NOT_FOUND) {
                throw e;
            }
            // Metadata from before Kafka 4.0 promises an index that may never have existed. Reading
            // one that always exists tells this case from a lost object, which may list aborts.
            var _ = store.index(segment, IndexType.LEADER_EPOCH);
            var key = new Key(segment.id(), IndexType.TRANSACTION);
            cache.put(key, new Aborted(List.of()), ENTRY_BYTES);
            return List.of();
        }
    }

    private static @Nullable Aborted parseAborted(RemoteSegment segment, byte[] content) {
        List<AbortedTransaction> transactions =
                TransactionIndex.parse(content, segment.startOffset(), segment.endOffset());
        return transactions == null ? null : new Aborted(transactions);
    }

    /// Returns an offset below which every transaction has ended by the end of the segment, or 0 if
    /// the segment has no usable producer snapshot.
    long decidedBelow(RemoteSegment segment) throws StoreException {
        try {
            return load(
                    segment,
                    IndexType.PRODUCER_SNAPSHOT,
                    Long.class,
                    SnapshotTransactions::decidedBelow);
        } catch (StoreException e) {
            if (isUnusable(e)) {
                return 0;
            }
            throw e;
        }
    }

    private static boolean isUnusable(StoreException e) {
        return e.kind() == Kind.NOT_FOUND || e.kind() == Kind.DAMAGED;
    }

    /// Removes the segment's indexes from the cache, because one of them proved to be wrong.
    public void invalidate(RemoteSegment segment) {
        for (IndexType type : IndexType.values()) {
            cache.remove(new Key(segment.id(), type));
        }
    }

    /// Loads an index that only saves time, or returns null if it is missing or damaged.
    private <T> @Nullable T loadOptional(
            RemoteSegment segment,
            IndexType type,
            Class<T> parsed,
            Function<byte[], @Nullable T> parser)
            throws StoreException {
        try {
            return load(segment, type, parsed, parser);
        } catch (StoreException e) {
            if (!isUnusable(e)) {
                throw e;
            }
            unusable.warn(
                    segment.partition(),
                    () ->
                            "Failed to load an index of remote %s: %s. Scanning the segment from its start"
                                    .formatted(segment, e.getMessage()));
            return null;
        }
    }

    private <T> T load(
            RemoteSegment segment,
            IndexType type,
            Class<T> parsed,
            Function<byte[], @Nullable T> parser)
            throws StoreException {
        var key = new Key(segment.id(), type);
        Object cached = cache.get(key);
        if (cached != null) {
            return parsed.cast(cached);
        }
        // A second download succeeds if the first was damaged in transit.
        for (int attempt = 0; attempt < 2; attempt++) {
            byte[] content = store.index(segment, type);
            T index = parser.apply(content);
            if (index != null) {
                // Only one number is kept of a producer snapshot.
                int keptBytes = type == IndexType.PRODUCER_SNAPSHOT ? 0 : content.length;
                cache.put(key, index, ENTRY_BYTES + keptBytes);
                return index;
            }
        }
        throw new StoreException(
                Kind.DAMAGED, "The %s index of remote %s is invalid".formatted(type, segment));
    }
}
