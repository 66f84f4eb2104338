package dev.odradek.broker.mirror.copy;

import dev.odradek.base.check.Invariant;
import dev.odradek.wire.CopyWrite;

/// The latest offsets that the leaders of a partition have reported. They outlive each [CopyState].
/// An unknown end offset is -1.
final class KnownOffsets {
    /// The age up to which the source's end offset is used for the lag.
    private static final long RECENT_MS_MAX = 15_000;

    long sourceStart;
    long sourceEnd = -1;

    /// The monotonic time at which the source last reported its end.
    private long sourceEndMs;

    /// The source's high watermark when this copier began the partition. It marks the end of the
    /// initial copy, because the current end of a busy source may never be reached.
    long firstEnd = -1;

    long targetStart;
    CopyWrite position = new CopyWrite(-1, -1);

    /// Whether the last [HistoryCheck] found that the copy ends with the abort markers of a
    /// [LogStartSkip], which has yet to delete the records.
    boolean isSkipUnfinished;

    void onSourceEnd(long offset, long nowMs) {
        sourceEnd = offset;
        sourceEndMs = nowMs;
    }

    boolean isSourceEndRecent(long nowMs) {
        return nowMs - sourceEndMs <= RECENT_MS_MAX;
    }

    void onWritten(long newEnd) {
        Invariant.check(newEnd > end(), "a write ends at %s, within the copy", newEnd);
        position = new CopyWrite(position.leaderEpoch(), newEnd);
    }

    /// Returns the committed end offset of the copy.
    long end() {
        return position.endOffset();
    }

    /// Returns the first offset that the source has and the copy lacks.
    long next() {
        return Math.max(end(), sourceStart);
    }

    boolean hasRecords() {
        return targetStart < end();
    }

    /// Whether the copy has begun, and the source has deleted offsets that it has not copied.
    boolean isOvertaken() {
        return end() > 0 && (isSkipUnfinished ? sourceStart >= end() : sourceStart > end());
    }

    /// Whether the initial copy has many offsets left after `offset`.
    boolean isFarBehind(long offset) {
        return firstEnd - offset > FirstCopies.LONG_OFFSETS;
    }
}
