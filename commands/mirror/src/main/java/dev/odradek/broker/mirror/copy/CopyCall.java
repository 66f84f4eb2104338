package dev.odradek.broker.mirror.copy;

/// The kinds of request that copy a partition from the source to the target. Those before [#FETCH]
/// verify that the existing copy matches the source, and run in this order.
enum CopyCall {
    /// Reads the source's log start offset. It is read before the end of the copy, so that a copy
    /// that ends below it has certainly missed records, even if a second copier is writing.
    READ_START,
    /// Reads the committed end of the copy.
    PROBE,
    /// Reads the last batch of the copy.
    READ_TAIL,
    /// Checks that the source has not truncated the last copied leader epoch.
    CHECK_EPOCH,
    /// Reads the last copied batch from the source.
    COMPARE,
    /// Fetches from the source at the end of the copy, to distinguish a source whose log is shorter
    /// than the copy from one whose high watermark only lags.
    CHECK_END,
    /// Fetches source records that are known to exist, so the request never waits for idle
    /// partitions.
    FETCH,
    /// Waits for new records on the source, for partitions that have fetched all known ones.
    POLL,
    WRITE,
    /// Advances the log start offset of the copy to that of the source.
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
