package dev.odradek.benchmarks.load;

import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/// Tracks the records of a partition that were delivered to a share group. Updated by the thread
/// that reads responses, and read by any thread.
public final class Deliveries {
    // Guarded by `this`.
    private final BitSet delivered = new BitSet();
    private long duplicates;

    synchronized void add(long firstOffset, long lastOffset) {
        int from = Math.toIntExact(firstOffset);
        int to = Math.toIntExact(lastOffset + 1);
        int known = delivered.nextSetBit(from);
        if (known >= 0 && known < to) {
            duplicates++;
        }
        delivered.set(from, to);
    }

    /// Describes missing and duplicate deliveries, or returns null if every record up to the last
    /// one was delivered exactly once.
    public synchronized @Nullable String faults() {
        int missing = delivered.length() - delivered.cardinality();
        return missing == 0 && duplicates == 0
                ? null
                : ("%d of the first %d records were not delivered, and %d ranges were"
                                + " delivered twice")
                        .formatted(missing, delivered.length(), duplicates);
    }
}
