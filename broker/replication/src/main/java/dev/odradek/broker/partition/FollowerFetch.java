package dev.odradek.broker.partition;

/// The state that a follower reports with each fetch of a partition.
///
/// @param replicaId the broker ID that the follower claims
/// @param brokerEpoch its broker epoch; -1 if not provided (before KIP-903)
/// @param currentLeaderEpoch the leader epoch known to it; -1 if not provided
/// @param endOffset its fetch offset; it has all earlier records
/// @param startOffset its log start offset; -1 if not provided
/// @param sentOffset the end of the records that are in flight to it; `endOffset` if none are
/// @param lingerMs how long the leader may keep records back to fill the response, because of the
///   follower's `replica.fetch.min.bytes`
public record FollowerFetch(
        int replicaId,
        long brokerEpoch,
        int currentLeaderEpoch,
        long endOffset,
        long startOffset,
        long sentOffset,
        long lingerMs) {
    /// Creates a fetch that returns as soon as there is a record.
    public FollowerFetch(
            int replicaId,
            long brokerEpoch,
            int currentLeaderEpoch,
            long endOffset,
            long startOffset,
            long sentOffset) {
        this(replicaId, brokerEpoch, currentLeaderEpoch, endOffset, startOffset, sentOffset, 0);
    }
}
