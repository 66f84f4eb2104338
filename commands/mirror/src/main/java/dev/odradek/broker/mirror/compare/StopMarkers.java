package dev.odradek.broker.mirror.compare;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.odradek.base.time.Clock;
import dev.odradek.broker.mirror.cluster.Futures;
import dev.odradek.broker.mirror.cluster.RemoteCluster;
import dev.odradek.broker.mirror.compare.FetchCursor.State;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.record.EndTxnMarker;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.ToLongFunction;

/// Finds where the copied records of a closing mirror end. That is before its log end if an
/// interrupted stop has aborted transactions. The stop's markers look like copied ones, so only the
/// source's end offset can tell them apart.
public final class StopMarkers {
    /// Each response can hold a whole batch.
    private static final int FETCHES_IN_FLIGHT = 32;

    private StopMarkers() {}

    /// Returns the target's log `ends` without the abort markers that directly precede them.
    ///
    /// @param floor returns the offset before which the markers of a partition count as copied
    public static CompletableFuture<Map<TopicPartition, Long>> exclude(
            RemoteCluster target,
            Clock clock,
            Map<TopicPartition, Long> ends,
            ToLongFunction<TopicPartition> floor) {
        var fetcher = new BatchFetcher(target, clock, ComparisonOptions.BEFORE_STOP);
        return exclude(fetcher, ends, floor).whenComplete((_, _) -> fetcher.close());
    }

    static CompletableFuture<Map<TopicPartition, Long>> exclude(
            BatchFetcher target,
            Map<TopicPartition, Long> ends,
            ToLongFunction<TopicPartition> floor) {
        var copied = new TreeMap<>(ends);
        return Futures.inBatches(
                        copied.entrySet(),
                        FETCHES_IN_FLIGHT,
                        batch ->
                                Futures.all(
                                        batch,
                                        end -> lower(target, end, floor.applyAsLong(end.getKey()))))
                .thenApply(_ -> copied);
    }

    private static CompletableFuture<Boolean> lower(
            BatchFetcher target, Map.Entry<TopicPartition, Long> end, long floor) {
        long last = end.getValue() - 1;
        if (last < floor) {
            return completedFuture(true);
        }
        var cursor = new FetchCursor(target, end.getKey(), last, last + 1, true);
        return cursor.fetch(1)
                .thenApply(_ -> isAtAbort(cursor))
                .whenComplete((_, _) -> cursor.close())
                .thenCompose(isAbort -> {
                    if (!isAbort) {
                        return completedFuture(true);
                    }
                    end.setValue(last);
                    return lower(target, end, floor);
                });
    }

    private static boolean isAtAbort(FetchCursor cursor) {
        if (cursor.state() != State.AT_BATCH || !cursor.batch().isControl()) {
            return false;
        }
        cursor.advance();
        return cursor.marker() instanceof EndTxnMarker marker && !marker.committed();
    }
}
