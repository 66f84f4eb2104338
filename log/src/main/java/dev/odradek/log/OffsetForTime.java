package dev.odradek.log;

/// The special timestamp values of ListOffsets. Source: Kafka 4.3.1 ListOffsetsRequest.
public final class OffsetForTime {
    /// The end of the log.
    public static final long LATEST = -1;

    /// The log start offset.
    public static final long EARLIEST = -2;

    /// The record with the greatest timestamp.
    public static final long MAX_TIMESTAMP = -3;

    /// The first offset on this node's disk.
    public static final long EARLIEST_LOCAL = -4;

    /// The last offset in remote storage.
    public static final long LATEST_TIERED = -5;

    /// The first offset not yet uploaded to remote storage.
    public static final long EARLIEST_PENDING_UPLOAD = -6;

    private OffsetForTime() {}
}
