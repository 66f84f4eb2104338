package dev.odradek.broker.metrics.lag;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.groups.GroupProgress.Position;
import dev.odradek.wire.TopicPartition;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// One request for the lag of some positions, from its start to its result.
@OwnedBy("the queue of ConsumerLags")
final class LagLookup {
    private final List<Position> positions;
    private final CompletableFuture<List<Lag>> result;

    /// The indexes of the positions in each partition.
    private final Map<TopicPartition, List<Integer>> indexes = new LinkedHashMap<>();

    private final @Nullable ReadableRange[] ranges;
    private final @Nullable UnreadRecordSearch[] searches;
    private final ArrayDeque<UnreadRecordSearch> awaitedSearches = new ArrayDeque<>();
    private int awaitedLeaders;

    LagLookup(List<Position> positions, CompletableFuture<List<Lag>> result) {
        this.positions = positions;
        this.result = result;
        this.ranges = new ReadableRange[positions.size()];
        this.searches = new UnreadRecordSearch[positions.size()];
        for (int i = 0; i < positions.size(); i++) {
            indexes.computeIfAbsent(positions.get(i).partition(), _ -> new ArrayList<>(1)).add(i);
        }
    }

    Set<TopicPartition> partitions() {
        return indexes.keySet();
    }

    void awaitLeader() {
        awaitedLeaders++;
    }

    void onLeaderResponse() {
        awaitedLeaders--;
    }

    /// Records the range of a partition, and finds the searches of its lagging positions.
    ///
    /// @param unread receives the searches that need a read, which this lookup then waits for
    void onRange(
            PartitionRoute route,
            ReadableRange range,
            RecordSearches cache,
            long nowMs,
            List<UnreadRecordSearch> unread) {
        for (int i : indexes.getOrDefault(route.id(), List.of())) {
            ranges[i] = range;
            long offset = positions.get(i).offset();
            if (offset >= 0 && Math.max(offset, range.start()) < range.end()) {
                UnreadRecordSearch search = cache.get(route, range, offset, nowMs);
                if (search.queue != null) {
                    // The search may have a new source now.
                    search.queue.remove(search);
                }
                search.onWanted(route, range, nowMs);
                searches[i] = search;
                if (search.needsRead(nowMs)) {
                    unread.add(search);
                    awaitedSearches.add(search);
                }
            }
        }
    }

    /// Whether a response that would add to the result is still expected.
    boolean isWaiting() {
        while (!awaitedSearches.isEmpty() && awaitedSearches.peek().queue == null) {
            awaitedSearches.remove();
        }
        return awaitedLeaders > 0 || !awaitedSearches.isEmpty();
    }

    boolean isComplete() {
        return result.isDone();
    }

    /// Returns everything that is known so far to the caller.
    void complete(long wallMs) {
        var lags = new ArrayList<Lag>(positions.size());
        for (int i = 0; i < positions.size(); i++) {
            lags.add(lag(positions.get(i).offset(), ranges[i], searches[i], wallMs));
        }
        result.complete(lags);
    }

    private static Lag lag(
            long offset,
            @Nullable ReadableRange range,
            @Nullable UnreadRecordSearch search,
            long wallMs) {
        if (range == null) {
            return Lag.UNKNOWN;
        }
        Lag lag = Lag.withoutOffset(range).at(offset);
        return search == null
                ? lag
                : new Lag(lag.endOffset(), lag.records(), search.ageMs(range.end(), wallMs));
    }
}
