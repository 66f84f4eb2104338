package dev.odradek.log;

import dev.odradek.log.LogState.Place;
import org.jspecify.annotations.Nullable;

/// Caches the file positions at which recent reads ended. The same readers continue there and other
/// readers end there, so the cache saves a file lookup per offset.
///
/// Threads: any. Concurrent additions may be lost.
final class RecentPlaces {
    private static final int COUNT_MAX = 8;
    private static final Place[] NONE = {};

    /// Newest first. The array is never modified after publication.
    private volatile Place[] places = NONE;

    /// @param truncations the log's current truncation count
    /// @return null if the offset is not cached or the entry is stale
    @Nullable Place find(long offset, int truncations) {
        for (Place place : places) {
            if (place.offset() == offset) {
                return place.truncations() == truncations && !place.segment().isRetired()
                        ? place
                        : null;
            }
        }
        return null;
    }

    void add(Place place) {
        Place[] before = places;
        if (find(place.offset(), place.truncations()) != null) {
            return;
        }
        var after = new Place[Math.min(COUNT_MAX, before.length + 1)];
        after[0] = place;
        System.arraycopy(before, 0, after, 1, after.length - 1);
        places = after;
    }
}
