package dev.odradek.log.compact;

/// Thrown when the log changes during a compaction run or the cleaner shuts down. The partial
/// result is discarded.
public final class CleaningAbortedException extends RuntimeException {
    public CleaningAbortedException(String reason) {
        super(reason, null, false, false);
    }
}
