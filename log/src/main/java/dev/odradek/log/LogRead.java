package dev.odradek.log;

/// The result of a read.
public sealed interface LogRead permits LogSlice, LogRead.OutOfRange {
    /// The requested offset is outside the range of the log.
    record OutOfRange(long logStartOffset, long logEndOffset) implements LogRead {}
}
