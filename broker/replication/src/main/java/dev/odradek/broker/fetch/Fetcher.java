package dev.odradek.broker.fetch;

/// Who fetches.
///
/// @param replicaId broker id of a follower; negative for all others
/// @param brokerEpoch of a follower's registration; -1 when it does not say
/// @param anyReplica whether it may be served by a broker that does not lead (KIP-392)
/// @param rack of a consumer; empty when it has none
record Fetcher(int replicaId, long brokerEpoch, boolean anyReplica, String rack) {
    boolean isFollower() {
        return replicaId >= 0;
    }
}
