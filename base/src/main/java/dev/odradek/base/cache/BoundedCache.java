package dev.odradek.base.cache;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.Policy;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.time.Clock;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A cache that evicts its least recently used entries when their total weight exceeds a limit. A
/// hit takes no blocking lock and allocates nothing. The cache starts no thread, and uses only the
/// clock and timers of its [IdleExpiry].
///
/// The cache does not use Caffeine's `maximumSize`, whose admission policy draws from
/// `ThreadLocalRandom` and may drop a new entry almost at once. It uses the access order that
/// Caffeine keeps for expiry instead. A simulation therefore evicts the same entries in every run,
/// and a new entry outlives all entries that have not been used since it was added.
///
/// The first instance loads Caffeine's classes, so create a cache on first use, not at startup.
///
/// Thread-safe.
public final class BoundedCache<K, V> {

    /// Gives a waiting caller the time to use what was loaded for it.
    private static final long EXPIRY_DELAY_MS_MIN = 1_000;

    private final Cache<K, Entry<V>> cache =
            Caffeine.newBuilder()
                    .executor(Runnable::run)
                    // Caffeine's time does not advance, so it removes nothing itself.
                    .ticker(() -> 0)
                    .expireAfterAccess(Duration.ofDays(1))
                    .build();
    private final Policy.FixedExpiration<K, Entry<V>> accessOrder =
            cache.policy().expireAfterAccess().orElseThrow();
    private final AtomicLong totalWeight = new AtomicLong();
    private final AtomicBoolean isExpiryScheduled = new AtomicBoolean();
    private final AtomicInteger evictors = new AtomicInteger();
    private final LongSupplier weightMax;
    private final @Nullable IdleExpiry expiry;

    /// Evicts entries that have not been used for `idleMs`. An empty cache schedules no timer.
    public record IdleExpiry(TaskQueue timers, Clock clock, long idleMs) {}

    private static final class Entry<V> {
        final V value;
        final long weight;
        volatile long usedMs;

        Entry(V value, long weight) {
            this.value = value;
            this.weight = weight;
        }
    }

    public BoundedCache(long weightMax) {
        this(() -> weightMax, null);
    }

    /// @param weightMax read at each insertion. The last entry stays even if it is heavier
    public BoundedCache(LongSupplier weightMax, @Nullable IdleExpiry expiry) {
        this.weightMax = weightMax;
        this.expiry = expiry;
    }

    /// Returns the cached value, or null if there is none.
    public @Nullable V get(K key) {
        Entry<V> entry = cache.getIfPresent(key);
        return entry == null ? null : touch(entry).value;
    }

    /// Caches a value of weight 1 unless the key has one already. Returns the value that is cached.
    public V putIfAbsent(K key, V value) {
        Entry<V> existing = cache.asMap().putIfAbsent(key, touch(new Entry<>(value, 1)));
        if (existing != null) {
            return touch(existing).value;
        }
        onInserted(1);
        return value;
    }

    /// Caches a value, replacing any earlier one.
    public void put(K key, V value, long weight) {
        // Caffeine may not record a replacement as a use, but it records every insertion.
        remove(key);
        Entry<V> replaced = cache.asMap().put(key, touch(new Entry<>(value, weight)));
        onInserted(replaced == null ? weight : weight - replaced.weight);
    }

    public void remove(K key) {
        Entry<V> removed = cache.asMap().remove(key);
        if (removed != null) {
            totalWeight.addAndGet(-removed.weight);
        }
    }

    /// Removes the entries whose values match.
    public void removeIf(Predicate<V> isObsolete) {
        cache.asMap()
                .forEach((key, entry) -> {
                    if (isObsolete.test(entry.value) && cache.asMap().remove(key, entry)) {
                        totalWeight.addAndGet(-entry.weight);
                    }
                });
    }

    public int size() {
        return (int) cache.estimatedSize();
    }

    /// Returns the total weight. Concurrent insertions can exceed the limit until the next one.
    public long weight() {
        return totalWeight.get();
    }

    private Entry<V> touch(Entry<V> entry) {
        if (expiry != null) {
            entry.usedMs = expiry.clock().monotonicMs();
        }
        return entry;
    }

    private void onInserted(long addedWeight) {
        totalWeight.addAndGet(addedWeight);
        if (weight() > weightMax.getAsLong()) {
            evict();
        }
        if (expiry != null) {
            scheduleExpiry(expiry, expiry.idleMs());
        }
    }

    /// Finding the oldest entry takes a lock. A thread therefore leaves that to the one that is
    /// already evicting, unless that one falls far behind.
    private void evict() {
        long limit = weightMax.getAsLong();
        long tolerated = evictors.getAndIncrement() == 0 ? 0 : limit / 8;
        try {
            while (weight() - tolerated > limit && size() > 1) {
                accessOrder.oldest(1).keySet().forEach(this::remove);
            }
        } finally {
            evictors.decrementAndGet();
        }
    }

    private void scheduleExpiry(IdleExpiry expiry, long delayMs) {
        if (isExpiryScheduled.compareAndSet(false, true)) {
            expiry.timers().schedule(Math.max(EXPIRY_DELAY_MS_MIN, delayMs), () -> expire(expiry));
        }
    }

    private void expire(IdleExpiry expiry) {
        isExpiryScheduled.set(false);
        for (var oldest = oldest(); oldest != null; oldest = oldest()) {
            long idleMs = expiry.clock().monotonicMs() - oldest.getValue().usedMs;
            if (idleMs < expiry.idleMs()) {
                scheduleExpiry(expiry, expiry.idleMs() - idleMs);
                return;
            }
            remove(oldest.getKey());
        }
    }

    private Map.@Nullable Entry<K, Entry<V>> oldest() {
        return accessOrder.oldest(Stream::findFirst).orElse(null);
    }
}
