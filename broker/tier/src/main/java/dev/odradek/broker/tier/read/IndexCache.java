package dev.odradek.broker.tier.read;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.time.Clock;
import java.util.LinkedHashMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// A cache on the heap, bounded by size and by idle time, that evicts in order of last use. It uses
/// only the node's clock and timers, so a simulation evicts the same entries in every run.
///
/// Thread-safe.
public final class IndexCache {
    /// The estimated heap size of an entry without its content.
    private static final int ENTRY_BYTES = 200;

    private final TaskQueue timers;
    private final Clock clock;
    private final LongSupplier bytesMax;
    private final long idleMsMax;

    @GuardedBy("this")
    private final LinkedHashMap<Object, Entry> entries = new LinkedHashMap<>();

    @GuardedBy("this")
    private long bytes;

    @GuardedBy("this")
    private boolean isExpiryScheduled;

    private record Entry(Object value, long sizeBytes, long usedMs) {}

    /// @param bytesMax the current size limit; the newest entry is kept even if it is larger
    /// @param idleMsMax the time after which an unused entry is evicted, or -1 for no limit
    public IndexCache(TaskQueue timers, Clock clock, LongSupplier bytesMax, long idleMsMax) {
        this.timers = timers;
        this.clock = clock;
        this.bytesMax = bytesMax;
        this.idleMsMax = idleMsMax;
    }

    synchronized <T> @Nullable T get(Object key, Class<T> type) {
        Entry entry = entries.get(key);
        if (entry == null) {
            return null;
        }
        entries.putLast(key, new Entry(entry.value(), entry.sizeBytes(), clock.monotonicMs()));
        return type.cast(entry.value());
    }

    synchronized void put(Object key, Object value, long contentBytes) {
        remove(key);
        var entry = new Entry(value, ENTRY_BYTES + contentBytes, clock.monotonicMs());
        entries.putLast(key, entry);
        bytes += entry.sizeBytes();
        long limit = bytesMax.getAsLong();
        while (bytes > limit && entries.size() > 1) {
            remove(entries.firstEntry().getKey());
        }
        scheduleExpiry();
    }

    synchronized void remove(Object key) {
        Entry removed = entries.remove(key);
        if (removed != null) {
            bytes -= removed.sizeBytes();
        }
    }

    synchronized long sizeBytes() {
        return bytes;
    }

    @GuardedBy("this")
    private void scheduleExpiry() {
        if (idleMsMax >= 0 && !isExpiryScheduled && !entries.isEmpty()) {
            isExpiryScheduled = true;
            // The minimum gives a waiting fetch the time to use what was loaded for it.
            timers.schedule(Math.max(1_000, idleMsMax - oldestIdleMs()), this::expire);
        }
    }

    private synchronized void expire() {
        isExpiryScheduled = false;
        while (!entries.isEmpty() && oldestIdleMs() >= idleMsMax) {
            remove(entries.firstEntry().getKey());
        }
        scheduleExpiry();
    }

    @GuardedBy("this")
    private long oldestIdleMs() {
        return clock.monotonicMs() - entries.firstEntry().getValue().usedMs();
    }
}
