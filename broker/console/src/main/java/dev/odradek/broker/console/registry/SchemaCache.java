package dev.odradek.broker.console.registry;

import dev.odradek.base.time.Clock;
import java.util.LinkedHashMap;
import org.jspecify.annotations.Nullable;

/// Keeps lookups for a fixed time. Unlike `BoundedCache`, it limits the total weight of its
/// entries, because the sizes of schemas differ by four orders of magnitude. The least recently
/// used entries are evicted first.
///
/// Thread-safe.
final class SchemaCache {
    private record Entry(Lookup lookup, int weight, long expiresAtMs) {}

    private final Clock clock;
    private final long lifetimeMs;
    private final int weightMax;
    private final LinkedHashMap<SchemaKey, Entry> entries = new LinkedHashMap<>(16, 0.75f, true);
    private int weight;

    SchemaCache(Clock clock, long lifetimeMs, int weightMax) {
        this.clock = clock;
        this.lifetimeMs = lifetimeMs;
        this.weightMax = weightMax;
    }

    synchronized @Nullable Lookup get(SchemaKey key) {
        Entry entry = entries.get(key);
        return entry == null || clock.monotonicMs() >= entry.expiresAtMs() ? null : entry.lookup();
    }

    synchronized void put(SchemaKey key, Lookup lookup, int entryWeight) {
        Entry replaced =
                entries.put(key, new Entry(lookup, entryWeight, clock.monotonicMs() + lifetimeMs));
        weight += entryWeight - (replaced == null ? 0 : replaced.weight());
        while (weight > weightMax) {
            weight -= entries.pollFirstEntry().getValue().weight();
        }
    }
}
