package dev.odradek.log;

/// The upper bound of a read.
public enum ReadBound {
    /// The log end offset. Used by followers, loading coordinators and the metadata quorum.
    LOG_END,
    /// The high watermark. Used by `read_uncommitted` consumers.
    HIGH_WATERMARK,
    /// The last stable offset. Used by `read_committed` consumers.
    LAST_STABLE
}
