package dev.odradek.log;

import dev.odradek.wire.ErrorCode;

/// The result of an append.
public sealed interface AppendOutcome {
    /// The records were appended at the offsets `[baseOffset, lastOffset]`.
    ///
    /// @param logAppendTimeMs the timestamp assigned by the broker, or -1 if the producer's
    ///   timestamps apply
    record Appended(long baseOffset, long lastOffset, long logAppendTimeMs, long logStartOffset)
            implements AppendOutcome {}

    /// The append is a retry: the records are already at the offsets `[baseOffset, lastOffset]`.
    record Duplicate(long baseOffset, long lastOffset, long timestampMs, long logStartOffset)
            implements AppendOutcome {}

    /// The records were rejected and the log is unchanged.
    record Rejected(ErrorCode error, String detail) implements AppendOutcome {}
}
