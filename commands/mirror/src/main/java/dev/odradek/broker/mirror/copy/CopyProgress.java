package dev.odradek.broker.mirror.copy;

import org.jspecify.annotations.Nullable;

/// The state of one partition's copy. An unknown number is -1.
///
/// @param position the committed end offset of the copy, or the source's log start offset while the
///   copy is still empty and far behind
/// @param sourceEnd the high watermark that the source last reported
/// @param caughtUpMs a time up to which all records of the source are copied
/// @param isVerified whether the copy was verified against the source's current leader, and its log
///   start offset has caught up with the source's
/// @param obstacle the reason why copying waits
/// @param isCurrent whether the source has reported its end recently, and no error has occurred
///   since
/// @param skippedRecords the number of offsets that this copier has skipped, because the source had
///   deleted them
public record CopyProgress(
        long position,
        long sourceEnd,
        long caughtUpMs,
        boolean isVerified,
        @Nullable String obstacle,
        boolean isCurrent,
        long skippedRecords) {
    /// The number of offsets that remain to be copied, or -1 if it is unknown or stale.
    public long lag() {
        return !isCurrent || position < 0 || sourceEnd < 0 ? -1 : Math.max(0, sourceEnd - position);
    }

    /// Whether this is a complete copy of a source that ends at `end`.
    public boolean matches(long end) {
        return isVerified && position == end && sourceEnd == end;
    }
}
