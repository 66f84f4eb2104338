package dev.odradek.broker.metrics.lag;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.time.Clock;
import dev.odradek.wire.codec.Uuid;
import java.util.LinkedHashMap;
import java.util.SequencedMap;

/// Caches searches by offset. It holds at most twice as many as the largest lookup has positions,
/// because moving groups leave their old offsets behind, and none once the lookups have stopped.
@OwnedBy("the queue of ConsumerLags")
final class RecordSearches {
    /// Longer than any usual scrape interval.
    static final long IDLE_MS_MAX = 600_000;

    private static final int CAPACITY_MIN = 1_000;

    /// The leader epoch is part of the key, because an unclean election can replace records. The
    /// offset comes first so that it has the largest factor in the hash code.
    private record Key(long offset, Uuid topicId, int leaderEpoch, int partition) {}

    private final TaskQueue owner;
    private final Clock clock;
    private SequencedMap<Key, UnreadRecordSearch> byLastUse = newMap();
    private int capacity = CAPACITY_MIN;
    private boolean isExpiryScheduled;

    RecordSearches(TaskQueue owner, Clock clock) {
        this.owner = owner;
        this.clock = clock;
    }

    private static SequencedMap<Key, UnreadRecordSearch> newMap() {
        return new LinkedHashMap<>(16, 0.75f, true);
    }

    /// Makes room for a lookup of this many positions.
    void reserve(int positions) {
        capacity = Math.max(capacity, 2 * positions);
    }

    /// Returns the search from `offset`, which is new unless it is cached.
    UnreadRecordSearch get(PartitionRoute route, ReadableRange range, long offset, long nowMs) {
        var key = new Key(offset, route.topicId(), route.leaderEpoch(), route.id().partition());
        UnreadRecordSearch search =
                byLastUse.computeIfAbsent(
                        key, _ -> new UnreadRecordSearch(route, range, offset, nowMs));
        if (byLastUse.size() > capacity) {
            UnreadRecordSearch evicted = byLastUse.pollFirstEntry().getValue();
            if (evicted.queue != null) {
                // Otherwise the queue of a slow source would grow with every lookup.
                evicted.queue.remove(evicted);
            }
        }
        scheduleExpiry();
        return search;
    }

    int size() {
        return byLastUse.size();
    }

    private void scheduleExpiry() {
        if (!isExpiryScheduled) {
            isExpiryScheduled = true;
            owner.schedule(IDLE_MS_MAX, this::expire);
        }
    }

    private void expire() {
        isExpiryScheduled = false;
        long nowMs = clock.monotonicMs();
        byLastUse.values().removeIf(search -> nowMs - search.wantedMs() >= IDLE_MS_MAX);
        if (byLastUse.isEmpty()) {
            // An empty map would keep its table.
            byLastUse = newMap();
            capacity = CAPACITY_MIN;
        } else {
            scheduleExpiry();
        }
    }
}
