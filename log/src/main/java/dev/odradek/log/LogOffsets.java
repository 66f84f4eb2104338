package dev.odradek.log;

/// A consistent snapshot of a log's offsets: `logStartOffset <= lastStableOffset <= highWatermark
/// <= logEndOffset`.
public record LogOffsets(
        long logStartOffset, long lastStableOffset, long highWatermark, long logEndOffset) {}
