package dev.odradek.log;

/// A consistent snapshot of a log's offsets: `logStartOffset <= lastStableOffset <= highWatermark
/// <= logEndOffset`.
public record LogOffsets(
        long logStartOffset, long lastStableOffset, long highWatermark, long logEndOffset) {

    /// Returns these offsets without the appends from `endOffset` on.
    LogOffsets upTo(long endOffset) {
        return logEndOffset <= endOffset
                ? this
                : new LogOffsets(
                        logStartOffset,
                        Math.min(lastStableOffset, endOffset),
                        Math.min(highWatermark, endOffset),
                        endOffset);
    }
}
