package dev.odradek.broker.tier.read;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.odradek.base.retry.ExponentialBackoff;
import dev.odradek.broker.partition.RemoteWait;
import dev.odradek.broker.partition.Traffic;
import dev.odradek.broker.tier.store.StoreException;
import dev.odradek.broker.tier.store.StoreHealth.Operation;
import dev.odradek.log.remote.CountedSegment;
import dev.odradek.wire.ErrorCode;
import java.util.LinkedHashMap;
import org.jspecify.annotations.Nullable;

/// The [SegmentAborts] of the segments that a [ReadStream] is passing through. The stream holds
/// them itself, so the index cache cannot evict them before a waiting fetch has used them.
///
/// Thread-safe.
final class AbortSearches {
    /// Enough for the current and the next segment of two readers.
    private static final int SEARCHES_MAX = 4;

    @GuardedBy("this")
    private final LinkedHashMap<Key, Search> searches = new LinkedHashMap<>();

    /// After an unclean leader election, other markers may follow the same segment.
    private record Key(CountedSegment segment, int latestEpoch) {}

    /// @param aborts null until a search has succeeded
    /// @param arrival signaled when the search in flight ends
    record State(@Nullable SegmentAborts aborts, RemoteWait arrival, ErrorCode error) {}

    private static final class Search {
        final ExponentialBackoff backoff =
                new ExponentialBackoff(ReadStream.RETRY_INITIAL_MS, ReadStream.RETRY_MAX_MS);
        State state = new State(null, new RemoteWait(), ErrorCode.NONE);
        long retryAtMs = Long.MIN_VALUE;
        int attempts;
    }

    /// Returns the state of the segment's search, which it starts if necessary.
    synchronized State get(ReadContext context, RemoteLog log, CountedSegment segment) {
        var key = new Key(segment, log.epochs().latestEpoch());
        Search search = searches.computeIfAbsent(key, _ -> new Search());
        searches.putLast(key, search);
        if (searches.size() > SEARCHES_MAX) {
            searches.pollFirstEntry();
        }
        SegmentAborts known = search.state.aborts();
        if (known != null && known.searchedUntil() < log.localStartOffset()) {
            // The local segments that followed the search have been deleted.
            search.state = new State(null, new RemoteWait(), ErrorCode.NONE);
            search.retryAtMs = Long.MIN_VALUE;
        }
        long nowMs = context.clock().monotonicMs();
        if (search.state.aborts() == null
                && nowMs >= search.retryAtMs
                && !context.pool().isFull()) {
            // A search that hangs is repeated, but may still deliver the result.
            search.retryAtMs =
                    nowMs
                            + ExponentialBackoff.delayMs(
                                    ReadStream.STALL_INITIAL_MS, search.attempts++, Long.MAX_VALUE);
            context.pool().execute(() -> run(context, log, segment, search));
        }
        return search.state;
    }

    private void run(ReadContext context, RemoteLog log, CountedSegment segment, Search search) {
        SegmentAborts found = null;
        try {
            found =
                    context.pool()
                            .call(() -> SegmentAborts.search(log, segment, context.indexes()));
            if (found == null) {
                awaitGapCheck(context, log, search);
                return;
            }
        } catch (StoreException e) {
            log.meters().markNow(Traffic.FAILED_REMOTE_FETCHES, 1);
            context.health().onFailure(Operation.READ, e);
        }
        RemoteWait arrival;
        synchronized (this) {
            arrival = search.state.arrival();
            search.attempts = 0;
            if (found != null) {
                search.state = new State(found, arrival, ErrorCode.NONE);
            } else if (search.state.aborts() == null) {
                search.state = new State(null, new RemoteWait(), ErrorCode.KAFKA_STORAGE_ERROR);
                search.retryAtMs = context.clock().monotonicMs() + search.backoff.onFailure();
            }
        }
        arrival.signal();
    }

    /// Lets the next read after the check repeat the search.
    private void awaitGapCheck(ReadContext context, RemoteLog log, Search search) {
        synchronized (this) {
            search.attempts = 0;
            if (search.state.aborts() != null) {
                return;
            }
            search.state = new State(null, search.state.arrival(), ErrorCode.REPLICA_NOT_AVAILABLE);
        }
        context.gaps().check(log).watch(() -> onGapChecked(search));
    }

    private void onGapChecked(Search search) {
        State waiting;
        synchronized (this) {
            waiting = search.state;
            if (waiting.aborts() == null) {
                search.state = new State(null, new RemoteWait(), waiting.error());
                search.retryAtMs = Long.MIN_VALUE;
            }
        }
        waiting.arrival().signal();
    }
}
