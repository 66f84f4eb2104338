package dev.odradek.broker.load;

/// Estimates the bytes that were appended to a log from its size and offsets. The size alone is not
/// enough, because retention, tiering and compaction reduce it.
final class LogGrowth {
    /// The value of an offset that could not be listed.
    static final long NO_OFFSET = -1;

    private long sizeBytes = ReplicaMeter.UNKNOWN;
    private long startOffset = NO_OFFSET;
    private long endOffset = NO_OFFSET;
    private double bytesPerRecord;

    /// Returns the bytes appended since the previous call, or [ReplicaMeter#UNKNOWN].
    long update(long newSizeBytes, long newStartOffset, long newEndOffset) {
        long grownBytes = newSizeBytes - sizeBytes;
        boolean hasOffsets =
                startOffset != NO_OFFSET
                        && endOffset != NO_OFFSET
                        && newStartOffset != NO_OFFSET
                        && newEndOffset != NO_OFFSET;
        long records = hasOffsets ? Math.max(0, newEndOffset - endOffset) : 0;
        long appendedBytes;
        if (sizeBytes == ReplicaMeter.UNKNOWN) {
            appendedBytes = ReplicaMeter.UNKNOWN;
        } else if (grownBytes >= 0 && (!hasOffsets || newStartOffset == startOffset)) {
            appendedBytes = grownBytes;
            bytesPerRecord =
                    records > 0 && grownBytes > 0
                            ? (double) grownBytes / (double) records
                            : bytesPerRecord;
        } else if (hasOffsets) {
            // The average is too low for a compacted or tiered log, which lacks many of its
            // offsets.
            double average =
                    (double) newSizeBytes / (double) Math.max(1, newEndOffset - newStartOffset);
            appendedBytes = Math.round((double) records * Math.max(bytesPerRecord, average));
        } else {
            appendedBytes = ReplicaMeter.UNKNOWN;
        }
        sizeBytes = newSizeBytes;
        startOffset = newStartOffset;
        endOffset = newEndOffset;
        return appendedBytes;
    }
}
