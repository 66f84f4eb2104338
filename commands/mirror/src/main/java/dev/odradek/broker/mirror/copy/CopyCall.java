package dev.odradek.broker.mirror.copy;

/// The kinds of request that copy a partition from the source to the target. Those before [#FETCH]
/// verify that the existing copy matches the source and prepare it, and run in this order.
enum CopyCall {
    /// Reads the source's log start offset. It is read before the end of the copy, so that a copy
    /// that ends below it has certainly missed records, even if a second copier is writing.
    READ_START,
    /// Reads the committed end of the copy.
    PROBE,
    /// Reads the last batch of the copy. If that is empty, also searches for the last records.
    READ_TAIL,
    /// Checks that the source has not truncated the last copied leader epoch.
    CHECK_EPOCH,
    /// Reads the originals of those batches from the source.
    COMPARE,
    /// Fetches from the source at the end of the copy, to distinguish a source whose log is shorter
    /// than the copy from one whose high watermark only lags.
    CHECK_END,
    /// Reads the topic ID from the source's leader, if no fetch has checked it.
    CHECK_TOPIC,
    /// Lists the transactions that are open in a copy that is about to skip deleted records.
    LIST_TRANSACTIONS,
    /// Fetches the records after the deleted ones, to find which of those transactions continue.
    READ_AHEAD,
    /// Fetches source records that are known to exist, so the request never waits for idle
    /// partitions.
    FETCH,
    /// Waits for new records on the source, for partitions that have fetched all known ones.
    POLL,
    /// Reads the source's end offset, to keep the lag current while a partition does not fetch.
    READ_END,
    /// Reads how long the source keeps tombstones, before batches with gaps are written.
    READ_RETENTION,
    WRITE,
    /// Advances the log start offset of the copy to that of the source.
    TRIM;

    boolean isForTarget() {
        return switch (this) {
            case PROBE, READ_TAIL, LIST_TRANSACTIONS, WRITE, TRIM -> true;
            default -> false;
        };
    }

    boolean isFetch() {
        return switch (this) {
            case READ_TAIL, COMPARE, CHECK_END, READ_AHEAD, FETCH, POLL -> true;
            default -> false;
        };
    }

    boolean readsNewRecords() {
        return this == FETCH || this == POLL;
    }

    /// Returns the permission on the topic that the request needs.
    String permission() {
        return switch (this) {
            case PROBE, WRITE -> "WRITE and ALTER";
            case TRIM -> "DELETE";
            case READ_RETENTION -> "DESCRIBE_CONFIGS";
            default -> "READ";
        };
    }

    String cluster() {
        return isForTarget() ? "target" : "source";
    }
}
