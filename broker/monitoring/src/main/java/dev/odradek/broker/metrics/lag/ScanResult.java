package dev.odradek.broker.metrics.lag;

/// The result of looking for the first unread record from an offset on.
sealed interface ScanResult {
    ScanResult NOT_REACHED = new NotReached();
    ScanResult FAILED = new Failed();

    /// @param timestampMs negative if the record has no timestamp
    /// @param isUndecided whether the record belongs to a transaction that may yet be aborted
    record Found(long offset, long timestampMs, boolean isUndecided) implements ScanResult {}

    /// There are only markers, aborted records and gaps before `nextOffset`.
    record Skipped(long nextOffset) implements ScanResult {}

    /// The bytes ended before the offset.
    record NotReached() implements ScanResult {}

    /// The source returned an error or a batch that cannot be decoded.
    record Failed() implements ScanResult {}
}
