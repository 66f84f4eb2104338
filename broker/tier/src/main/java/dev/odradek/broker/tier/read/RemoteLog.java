package dev.odradek.broker.tier.read;

import dev.odradek.broker.partition.TopicMeters;
import dev.odradek.log.LogOffsets;
import dev.odradek.log.epoch.LeaderEpochs;
import dev.odradek.log.remote.CountedSegment;
import dev.odradek.log.remote.RemotePartitionId;
import dev.odradek.log.remote.RemoteSegments;
import org.jspecify.annotations.Nullable;

/// The remote part of a partition's log at one moment.
///
/// @param localStartOffset read before `segments`, which therefore have all offsets below it unless
///   the catalog lags
/// @param gapCheck the result of a recent check of the gaps between the segments, or null
record RemoteLog(
        RemotePartitionId partition,
        LogOffsets offsets,
        long localStartOffset,
        RemoteSegments segments,
        GapChecks.@Nullable Result gapCheck,
        LeaderEpochs epochs,
        TopicMeters meters) {

    /// Returns the segment that has `offset`, or null if the offset is local or in a gap. Copies
    /// are contiguous even after compaction, so a gap stands for records and is never skipped.
    @Nullable CountedSegment containing(long offset) {
        CountedSegment known = find(segments, offset);
        return known != null || gapCheck == null ? known : find(gapCheck.segments(), offset);
    }

    /// Whether `offset` is in a gap that may exist only because the catalog lags.
    boolean needsGapCheck(long offset) {
        return offset < localStartOffset
                && (gapCheck == null || offset >= gapCheck.localStartOffset())
                && containing(offset) == null
                && segments.containing(offset, epochs) != null;
    }

    private @Nullable CountedSegment find(RemoteSegments among, long offset) {
        CountedSegment found = offset < localStartOffset ? among.containing(offset, epochs) : null;
        return found != null && found.startOffset() <= offset ? found : null;
    }

    /// Whether the same offsets of the segment still belong to the log. An unclean leader election
    /// can change that.
    boolean stillCounts(CountedSegment counted) {
        return counted.equals(CountedSegment.of(counted.segment(), epochs));
    }
}
