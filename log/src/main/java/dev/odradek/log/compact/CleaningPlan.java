package dev.odradek.log.compact;

import dev.odradek.log.segment.Segment;
import dev.odradek.wire.record.BatchLayout;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The range and size of the work if a log were cleaned now.
///
/// ```
///  |<------ clean ------>|<----- dirty ----->|<------- uncleanable ------->|
///                 firstDirtyOffset   firstUncleanableOffset            end
/// ```
///
/// The uncleanable part starts at the first segment that is active, reaches the last stable offset,
/// or has a record newer than `min.compaction.lag.ms`.
///
/// Source: Kafka 4.3.1 LogCleanerManager.cleanableOffsets, LogToClean.
///
/// @param nowMs wall-clock time
/// @param cleanBytes the size of the segments that start before the first dirty offset
/// @param dirtyBytes the size of the cleanable segments from the first dirty offset on
/// @param overdueMs the time by which the oldest dirty record exceeds `max.compaction.lag.ms`, or 0
/// @param checkpointInvalid whether the checkpointed offset was outside the log
record CleaningPlan(
        CleanableLog log,
        LogSnapshot snapshot,
        CleanRules rules,
        long nowMs,
        long firstDirtyOffset,
        long firstUncleanableOffset,
        long cleanBytes,
        long dirtyBytes,
        long overdueMs,
        boolean checkpointInvalid) {

    /// @param cleanedUpTo the checkpointed offset, or null if the log has no checkpoint
    static CleaningPlan of(CleanableLog log, @Nullable Long cleanedUpTo, long nowMs)
            throws IOException {
        LogSnapshot snapshot = log.snapshot();
        CleanRules rules = log.rules();
        long dirty = cleanedUpTo == null ? snapshot.startOffset() : cleanedUpTo;
        boolean invalid = dirty < snapshot.startOffset() || dirty > snapshot.endOffset();
        if (invalid) {
            dirty = snapshot.startOffset();
        }
        long limit = Math.min(snapshot.lastStableOffset(), snapshot.active().baseOffset());
        limit = Math.min(limit, firstTooRecentOffset(snapshot, rules, dirty, nowMs));
        long uncleanable = segmentStart(snapshot, Math.max(dirty, limit));
        return new CleaningPlan(
                log,
                snapshot,
                rules,
                nowMs,
                dirty,
                uncleanable,
                bytes(snapshot.between(-1, dirty)),
                bytes(snapshot.between(Math.min(dirty, uncleanable), uncleanable)),
                overdueMs(snapshot, rules, dirty, nowMs),
                invalid);
    }

    private static long firstTooRecentOffset(
            LogSnapshot snapshot, CleanRules rules, long dirty, long nowMs) throws IOException {
        if (rules.compaction().lagMinMs() > 0) {
            long cutoffMs = nowMs - rules.compaction().lagMinMs();
            for (Segment segment : snapshot.sealedFrom(dirty)) {
                segment.findUntimedBatch(cutoffMs);
                if (segment.largestTimestampMs() > cutoffMs) {
                    return segment.baseOffset();
                }
            }
        }
        return Long.MAX_VALUE;
    }

    /// Returns the base offset of the segment that contains `limit`.
    private static long segmentStart(LogSnapshot snapshot, long limit) {
        List<Segment> rest = snapshot.sealedFrom(limit);
        return rest.isEmpty() ? snapshot.active().baseOffset() : rest.getFirst().baseOffset();
    }

    private static long overdueMs(LogSnapshot snapshot, CleanRules rules, long dirty, long nowMs)
            throws IOException {
        long until = nowMs - Math.max(0, rules.compaction().lagMaxMs());
        if (until <= 0) {
            // No record is that old.
            return 0;
        }
        long earliest = Long.MAX_VALUE;
        for (Segment segment : snapshot.sealedFrom(dirty)) {
            long first = segment.firstTimestampMs();
            if (first == BatchLayout.NO_TIMESTAMP) {
                // The batch is at least as old as the last write.
                first = segment.lastModifiedMs();
            }
            if (first > 0) {
                earliest = Math.min(earliest, first);
            }
        }
        return earliest < until ? until - earliest : 0;
    }

    private static long bytes(List<Segment> segments) {
        long sum = 0;
        for (Segment segment : segments) {
            sum += segment.sizeBytes();
        }
        return sum;
    }

    /// Returns the dirty bytes as a fraction of the clean and dirty bytes, from 0 to 1.
    double dirtyRatio() {
        long total = cleanBytes + dirtyBytes;
        return total == 0 ? 0 : (double) dirtyBytes / total;
    }

    /// Whether the log exceeds the minimum dirty ratio or the maximum compaction lag.
    boolean needsCleaning() {
        return dirtyBytes > 0
                && (overdueMs > 0 || dirtyRatio() > rules.compaction().dirtyRatioMin());
    }

    /// Returns the delete horizon, in epoch ms, for tombstones of magic 0 and 1. A segment keeps
    /// them only if it was modified after this time.
    long legacyHorizonMs() throws IOException {
        List<Segment> clean = snapshot.between(0, firstDirtyOffset);
        return clean.isEmpty()
                ? 0
                : clean.getLast().lastModifiedMs() - rules.compaction().deleteRetentionMs();
    }

    /// Returns an upper bound on the number of keys in the dirty part.
    long keysMax() {
        return firstUncleanableOffset - firstDirtyOffset;
    }
}
