package dev.odradek.broker.mirror.copy;

import org.jspecify.annotations.Nullable;

/// The state of one partition's copy. An unknown number is -1.
///
/// @param position the committed end offset of the copy, or the source's log start offset while the
///   copy is still empty and far behind
/// @param sourceEnd the source's high watermark
/// @param caughtUpMs a time up to which all records of the source are copied
/// @param isVerified whether the copy was verified against the source's current leader, and its log
///   start offset has caught up with the source's
/// @param obstacle the reason why copying waits
public record CopyProgress(
        long position,
        long sourceEnd,
        long caughtUpMs,
        boolean isVerified,
        @Nullable String obstacle) {
    /// The number of offsets that remain to be copied.
    public long lag() {
        return position < 0 || sourceEnd < 0 ? -1 : Math.max(0, sourceEnd - position);
    }

    /// Whether this is a complete copy of a source that ends at `end`.
    public boolean matches(long end) {
        return isVerified && position == end && sourceEnd == end;
    }
}
