package dev.odradek.log;

/// The result of a read.
public sealed interface LogRead permits LogSlice, LogRead.OutOfRange, LogRead.Remote {
    /// The requested offset is outside the range of the log.
    record OutOfRange(long logStartOffset, long logEndOffset) implements LogRead {}

    /// The requested offset is within the log and below the bound of the read, but also below the
    /// local log start offset. Only a tiered log returns this.
    ///
    /// @param offsets the log's offsets at the time of the read
    record Remote(LogOffsets offsets) implements LogRead {}
}
