package dev.odradek.broker.mirror.compare;

/// Opens cursors over the partitions of both clusters.
record LogPair(BatchFetcher source, BatchFetcher target, ReadPlan plan) {
    FetchCursor openSource(ComparedRange range, long until) {
        return new FetchCursor(source, range.partition(), range.from(), until, range.isCompacted());
    }

    /// A copy can end in a gap without compaction: a crash can leave an empty segment after offsets
    /// that the source does not use.
    FetchCursor openTarget(ComparedRange range, long until) {
        return new FetchCursor(target, range.partition(), range.from(), until, true);
    }
}
