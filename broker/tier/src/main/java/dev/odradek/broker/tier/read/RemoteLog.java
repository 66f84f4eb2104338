package dev.odradek.broker.tier.read;

import dev.odradek.broker.partition.TopicMeters;
import dev.odradek.log.LogOffsets;
import dev.odradek.log.epoch.LeaderEpochs;
import dev.odradek.log.remote.CountedSegment;
import dev.odradek.log.remote.PartitionId;
import dev.odradek.log.remote.RemoteSegments;
import dev.odradek.log.remote.TierCoverage;
import org.jspecify.annotations.Nullable;

/// The remote part of a partition's log at one moment.
///
/// @param localStartOffset read before `segments`, which therefore have all offsets below it unless
///   the catalog lags
/// @param gapCheck the result of a recent check of the gaps between the segments, or null
record RemoteLog(
        PartitionId partition,
        LogOffsets offsets,
        long localStartOffset,
        RemoteSegments segments,
        GapChecks.@Nullable Result gapCheck,
        LeaderEpochs epochs,
        TopicMeters meters) {

    /// Returns the segment that has `offset`, or the next one after a gap. Returns null if there is
    /// none, if the offset is local or precedes all segments, or if it [#needsGapCheck].
    @Nullable CountedSegment containing(long offset) {
        CountedSegment known = knownFrom(offset);
        if (known == null || known.startOffset() <= offset) {
            return known;
        }
        if (gapCheck == null || offset >= gapCheck.localStartOffset()) {
            return null;
        }
        CountedSegment checked = gapCheck.segments().containing(offset, epochs);
        return checked != null && checked.startOffset() < known.startOffset() ? checked : known;
    }

    /// Whether `offset` is in a gap that may exist only because the catalog lags.
    boolean needsGapCheck(long offset) {
        return knownFrom(offset) != null && containing(offset) == null;
    }

    private @Nullable CountedSegment knownFrom(long offset) {
        CountedSegment found =
                offset < localStartOffset ? segments.containing(offset, epochs) : null;
        // The leader either has the records before the first segment, or raises the log start
        // offset. Consumers must then get OFFSET_OUT_OF_RANGE instead of skipping them unknowingly.
        return found != null && found.startOffset() > offset && offset < firstRemoteOffset()
                ? null
                : found;
    }

    private long firstRemoteOffset() {
        return new TierCoverage(
                        segments,
                        epochs,
                        offsets.logStartOffset(),
                        localStartOffset,
                        offsets.logEndOffset())
                .firstRemoteOffset();
    }

    /// Whether the same offsets of the segment still belong to the log. An unclean leader election
    /// can change that.
    boolean stillCounts(CountedSegment counted) {
        return counted.equals(CountedSegment.of(counted.segment(), epochs));
    }
}
