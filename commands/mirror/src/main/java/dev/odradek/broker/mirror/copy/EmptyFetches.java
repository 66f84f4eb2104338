package dev.odradek.broker.mirror.copy;

/// Counts the fetch responses that have no batch although their offset is below the high watermark.
final class EmptyFetches {
    private static final int COUNT_FOR_GAP = 3;

    private int count;

    void onFetched(Fetched fetched) {
        if (fetched.firstBatch() != null) {
            count = 0;
        }
    }

    /// Counts a response, and returns true if the offset is taken to have no record.
    boolean confirmsGap(Fetched fetched) {
        if (!fetched.isFirst() || fetched.records().isReadable() || ++count < COUNT_FOR_GAP) {
            return false;
        }
        count = 0;
        return true;
    }

    boolean hasAny() {
        return count > 0;
    }

    static Outcome withoutCompaction(long offset) {
        return Outcome.retry(
                "The source returns no records for offset %s, although the topic is not compacted",
                offset);
    }
}
