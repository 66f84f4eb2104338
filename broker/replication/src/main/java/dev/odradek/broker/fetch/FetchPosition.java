package dev.odradek.broker.fetch;

/// A fetcher's position and size limit for one partition.
///
/// @param fetchOffset the first offset to read
/// @param bytesMax the size limit for this partition; a first batch may exceed it
/// @param currentLeaderEpoch the leader epoch known to the fetcher; -1 if not provided (KIP-320)
/// @param lastFetchedEpoch the epoch of the fetcher's last record; -1 if not provided (KIP-595)
/// @param fetcherLogStartOffset a follower's own log start offset; -1 for consumers
public record FetchPosition(
        long fetchOffset,
        int bytesMax,
        int currentLeaderEpoch,
        int lastFetchedEpoch,
        long fetcherLogStartOffset) {}
