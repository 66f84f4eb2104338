package dev.odradek.broker.fetch;

/// The sender of a fetch.
///
/// @param replicaId the broker ID of a follower; negative for all other fetchers
/// @param brokerEpoch a follower's broker epoch; -1 if not provided
/// @param anyReplica whether a follower replica may serve the fetch (KIP-392)
/// @param rack a consumer's rack; empty if it has none
/// @param wantsDamage whether it has asked for the [DamageTag]
record Fetcher(
        int replicaId, long brokerEpoch, boolean anyReplica, String rack, boolean wantsDamage) {
    boolean isFollower() {
        return replicaId >= 0;
    }
}
