package dev.odradek.log;

import dev.odradek.log.LogState.OffsetLocation;
import org.jspecify.annotations.Nullable;

/// Caches the file positions at which recent reads ended. A reader's next read starts at such a
/// position, and the reads of other readers often end there, so the cache saves a file lookup per
/// offset.
///
/// Thread-safe, but concurrent additions may be lost.
final class OffsetLocationCache {
    private static final int COUNT_MAX = 8;
    private static final OffsetLocation[] NONE = {};

    /// Newest first. The array is never modified after publication.
    private volatile OffsetLocation[] locations = NONE;

    /// @param truncations the log's current truncation count
    /// @return null if the offset is not cached or the entry is stale
    @Nullable OffsetLocation find(long offset, int truncations) {
        for (OffsetLocation location : locations) {
            if (location.offset() == offset) {
                return location.truncations() == truncations && !location.segment().isRetired()
                        ? location
                        : null;
            }
        }
        return null;
    }

    void add(OffsetLocation location) {
        OffsetLocation[] before = locations;
        if (find(location.offset(), location.truncations()) != null) {
            return;
        }
        var after = new OffsetLocation[Math.min(COUNT_MAX, before.length + 1)];
        after[0] = location;
        System.arraycopy(before, 0, after, 1, after.length - 1);
        locations = after;
    }
}
