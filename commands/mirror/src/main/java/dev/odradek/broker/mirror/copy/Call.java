package dev.odradek.broker.mirror.copy;

/// The requests that copy a partition. Those before [#FETCH] verify the copy, in this order.
enum Call {
    /// Reads the source's log start. It comes first so that, even with two copiers, a position
    /// below it proves a gap.
    READ_START,
    /// Reads the committed end of the copy.
    PROBE,
    /// Reads the last batch of the copy.
    READ_TAIL,
    /// Checks that the source has not truncated the last copied leader epoch.
    CHECK_EPOCH,
    /// Reads the last copied batch from the source.
    COMPARE,
    /// Distinguishes a source that is too short from one whose high watermark lags.
    CHECK_END,
    /// Reads records that are known to exist, so it never waits for idle partitions.
    FETCH,
    /// Waits for new records.
    POLL,
    WRITE,
    /// Advances the log start of the copy.
    TRIM;

    boolean isForTarget() {
        return this == PROBE || this == READ_TAIL || this == WRITE || this == TRIM;
    }

    boolean readsNewRecords() {
        return this == FETCH || this == POLL;
    }

    String cluster() {
        return isForTarget() ? "target" : "source";
    }
}
