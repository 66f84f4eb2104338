package dev.odradek.raft.driver;

import dev.odradek.raft.core.QuorumConfig;
import dev.odradek.raft.core.VoterSet;

/// The configuration of a [MetadataQuorum].
///
/// @param clusterId the cluster ID from `meta.properties`; requests with a different ID are
///   rejected
/// @param core this replica and its timeouts
/// @param staticVoters `controller.quorum.voters`; empty if unset
/// @param retentionBytes `metadata.max.retention.bytes`, negative for no limit
/// @param retentionMs `metadata.max.retention.ms`, negative for no limit
public record MetadataQuorumConfig(
        String clusterId,
        QuorumConfig core,
        VoterSet staticVoters,
        long retentionBytes,
        long retentionMs) {
    private static final long CLEAN_INTERVAL_MS_MIN = 1_000;
    private static final long CLEAN_INTERVAL_MS_MAX = 60_000;

    /// Retention is applied every minute, or as often as a shorter time limit requires.
    long cleanIntervalMs() {
        return retentionMs < 0
                ? CLEAN_INTERVAL_MS_MAX
                : Math.clamp(retentionMs, CLEAN_INTERVAL_MS_MIN, CLEAN_INTERVAL_MS_MAX);
    }

    int nodeId() {
        return core.local().key().id();
    }
}
