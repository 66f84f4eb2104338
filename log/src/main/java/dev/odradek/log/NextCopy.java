package dev.odradek.log;

/// The result of [LogTiering#nextToCopy]: a segment to copy, or the reason why there is none.
public sealed interface NextCopy permits ClosedSegment, NextCopy.NotYet {
    enum Reason {
        /// Tiering or copying is disabled for the topic.
        DISABLED,
        /// The offset is in the active segment. [LogListeners#onRoll] reports when that changes.
        ACTIVE_SEGMENT,
        /// The segment extends beyond the last stable offset.
        UNSTABLE,
        /// The segment has reached neither `remote.copy.lag.ms` nor `remote.copy.lag.bytes`
        /// (KIP-1241).
        COPY_LAG,
        /// No leader epoch is known for the segment, as for records in a legacy message format, so
        /// no replica could identify its copy. Copying continues once retention has deleted it.
        NO_LEADER_EPOCH
    }

    /// @param dueMs the time in epoch ms at which the segment reaches `remote.copy.lag.ms`, or
    ///   [Long#MAX_VALUE] if time alone does not make it due
    record NotYet(Reason reason, long dueMs) implements NextCopy {
        NotYet(Reason reason) {
            this(reason, Long.MAX_VALUE);
        }
    }
}
