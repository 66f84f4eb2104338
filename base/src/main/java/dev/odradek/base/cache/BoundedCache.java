package dev.odradek.base.cache;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.Policy;
import java.time.Duration;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// A cache that evicts its least recently used entry when it is full. A hit takes no blocking lock
/// and allocates nothing. The cache starts no thread and reads no clock.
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
    private final int entriesMax;
    private final Cache<K, V> cache;
    private final Policy.FixedExpiration<K, V> accessOrder;

    public BoundedCache(int entriesMax) {
        this.entriesMax = entriesMax;
        this.cache =
                Caffeine.newBuilder()
                        .executor(Runnable::run)
                        // Time does not advance, so nothing expires.
                        .ticker(() -> 0)
                        .expireAfterAccess(Duration.ofDays(1))
                        .build();
        this.accessOrder = cache.policy().expireAfterAccess().orElseThrow();
    }

    /// Returns the cached value, or null if there is none.
    public @Nullable V get(K key) {
        return cache.getIfPresent(key);
    }

    /// Caches a value unless the key has one already, and returns the value that is cached.
    public V putIfAbsent(K key, V value) {
        V existing = cache.asMap().putIfAbsent(key, value);
        if (existing != null) {
            return existing;
        }
        int excess = size() - entriesMax;
        if (excess > 0) {
            cache.invalidateAll(accessOrder.oldest(excess).keySet());
        }
        return value;
    }

    public void remove(K key) {
        cache.invalidate(key);
    }

    /// Removes the entries whose values match.
    public void removeIf(Predicate<V> isObsolete) {
        cache.asMap().values().removeIf(isObsolete);
    }

    /// Returns the number of entries. Concurrent insertions can exceed the bound briefly.
    public int size() {
        return (int) cache.estimatedSize();
    }
}
