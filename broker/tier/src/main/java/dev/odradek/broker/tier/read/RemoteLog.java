package dev.odradek.broker.tier.read;

import dev.odradek.broker.partition.TopicMeters;
import dev.odradek.log.epoch.LeaderEpochs;
import dev.odradek.log.remote.CountedSegment;
import dev.odradek.log.remote.PartitionId;
import dev.odradek.log.remote.RemoteSegments;
import org.jspecify.annotations.Nullable;

/// The remote part of a partition's log at one moment.
///
/// @param localStartOffset read before `segments`, which therefore have all offsets below it
record RemoteLog(
        PartitionId partition,
        long localStartOffset,
        RemoteSegments segments,
        LeaderEpochs epochs,
        TopicMeters meters) {

    /// Returns the segment that has `offset`, or the next one after a gap. Returns null if there is
    /// none, or if the offset is local.
    @Nullable CountedSegment containing(long offset) {
        return offset < localStartOffset ? segments.containing(offset, epochs) : null;
    }

    /// Whether the same offsets of the segment still belong to the log. An unclean leader election
    /// can change that.
    boolean stillCounts(CountedSegment counted) {
        return counted.equals(CountedSegment.of(counted.segment(), epochs));
    }
}
