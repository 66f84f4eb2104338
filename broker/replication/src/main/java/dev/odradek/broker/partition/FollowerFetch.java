package dev.odradek.broker.partition;

/// What a follower says of itself with each fetch of a partition.
///
/// @param replicaId its broker id, as it claims
/// @param brokerEpoch of its registration; -1 when it does not say (before KIP-903)
/// @param currentLeaderEpoch the epoch it believes in; -1 when it does not say
/// @param endOffset the offset it fetches from: all before it has
/// @param startOffset where its log starts; -1 when it does not say
public record FollowerFetch(
        int replicaId,
        long brokerEpoch,
        int currentLeaderEpoch,
        long endOffset,
        long startOffset) {}
