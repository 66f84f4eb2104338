package dev.odradek.broker.fetch;

import dev.odradek.wire.message.FetchRequest;

/// A fetcher's position and size limit for one partition.
///
/// @param fetchOffset the first offset that the fetcher lacks
/// @param bytesMax the size limit for this partition; a first batch may exceed it
/// @param currentLeaderEpoch the leader epoch known to the fetcher; -1 if not provided (KIP-320)
/// @param lastFetchedEpoch the epoch of the fetcher's last record; -1 if not provided (KIP-595)
/// @param fetcherLogStartOffset a follower's own log start offset; -1 for consumers
/// @param sendOffset the first offset to read; above `fetchOffset` while a [FetchPipeline] has
///   records in flight
/// @param isStepwise whether to send no more records while some are in flight
public record FetchPosition(
        long fetchOffset,
        int bytesMax,
        int currentLeaderEpoch,
        int lastFetchedEpoch,
        long fetcherLogStartOffset,
        long sendOffset,
        boolean isStepwise) {

    static FetchPosition of(FetchRequest.FetchPartition requested) {
        return new FetchPosition(
                requested.fetchOffset(),
                requested.partitionMaxBytes(),
                requested.currentLeaderEpoch(),
                requested.lastFetchedEpoch(),
                requested.logStartOffset(),
                requested.fetchOffset(),
                PipelineTags.isStepwise(requested));
    }

    /// Whether the fetcher must acknowledge the records in flight before it gets more.
    boolean awaitsAcknowledgement() {
        return isStepwise && sendOffset > fetchOffset;
    }

    /// Returns the position after a request, which may acknowledge only some records in flight.
    FetchPosition updatedBy(FetchPosition requested) {
        boolean leavesRecordsInFlight =
                requested.currentLeaderEpoch == currentLeaderEpoch
                        && requested.fetchOffset >= fetchOffset
                        && requested.fetchOffset < sendOffset;
        return leavesRecordsInFlight ? requested.sentUntil(sendOffset) : requested;
    }

    FetchPosition sentUntil(long offset) {
        return new FetchPosition(
                fetchOffset,
                bytesMax,
                currentLeaderEpoch,
                lastFetchedEpoch,
                fetcherLogStartOffset,
                offset,
                isStepwise);
    }
}
