package dev.odradek.log;

/// The replication settings used by a partition leader.
///
/// @param minInsyncReplicas `min.insync.replicas`
/// @param uncleanLeaderElection `unclean.leader.election.enable`
public record ReplicaConfig(int minInsyncReplicas, boolean uncleanLeaderElection) {
    /// Kafka's defaults.
    public static final ReplicaConfig DEFAULTS = new ReplicaConfig(1, false);
}
