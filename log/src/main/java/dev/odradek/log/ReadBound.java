package dev.odradek.log;

/// The upper bound of a read.
public enum ReadBound {
    /// The log end offset. Used by followers, loading coordinators and the metadata quorum.
    LOG_END,
    /// The high watermark. Used by `read_uncommitted` consumers.
    HIGH_WATERMARK,
    /// The last stable offset. Used by `read_committed` consumers.
    LAST_STABLE;

    /// Returns the offset below which a read returns records.
    public long offset(LogOffsets offsets) {
        return switch (this) {
            case LOG_END -> offsets.logEndOffset();
            case HIGH_WATERMARK -> offsets.highWatermark();
            case LAST_STABLE -> offsets.lastStableOffset();
        };
    }
}
