package dev.odradek.log;

import org.jspecify.annotations.Nullable;

/// Reports the truncations of a log that follow a read. A truncated segment is written again in
/// place, so a reader that holds a file position must check whether its bytes are still the same.
///
/// Each truncation links the current watch to a new one. The log holds only the newest, so a
/// truncation is remembered only while an earlier read is in use. Thread-safe.
final class TruncationWatch {
    private record Truncation(long offset, TruncationWatch after) {}

    private volatile @Nullable Truncation next;

    /// Records a truncation, and returns the watch for later reads. Call it once.
    TruncationWatch truncateTo(long offset) {
        var after = new TruncationWatch();
        next = new Truncation(offset, after);
        return after;
    }

    /// Whether a record below `offset` has been removed since this watch was the newest.
    boolean isTruncatedBelow(long offset) {
        for (Truncation each = next; each != null; each = each.after().next) {
            if (each.offset() < offset) {
                return true;
            }
        }
        return false;
    }
}
