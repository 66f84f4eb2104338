package dev.odradek.raft.core;

import java.util.List;

/// The identity of this replica and the settings of its quorum. Source: Kafka class QuorumConfig.
///
/// @param local this replica's voter description; its key must have a directory ID
/// @param mayBecomeVoter whether this node has the controller role; a broker is only an observer
/// @param bootstrapServers `controller.quorum.bootstrap.servers`, which are queried for the leader
///   in addition to the known voters; empty if unset
/// @param autoJoin `controller.quorum.auto.join.enable`: whether a controller that is not a voter
///   requests to become one
/// @param electionTimeoutMs `controller.quorum.election.timeout.ms`
/// @param fetchTimeoutMs `controller.quorum.fetch.timeout.ms`
/// @param electionBackoffMsMax `controller.quorum.election.backoff.max.ms`
/// @param requestTimeoutMs `controller.quorum.request.timeout.ms`
/// @param retryBackoffMs `controller.quorum.retry.backoff.ms`
/// @param fetchBytesMax `controller.quorum.fetch.max.bytes`
/// @param fetchSnapshotBytesMax `controller.quorum.fetch.snapshot.max.bytes`
public record QuorumConfig(
        VoterNode local,
        boolean mayBecomeVoter,
        List<QuorumEndpoint> bootstrapServers,
        boolean autoJoin,
        int electionTimeoutMs,
        int fetchTimeoutMs,
        int electionBackoffMsMax,
        int requestTimeoutMs,
        int retryBackoffMs,
        int fetchBytesMax,
        int fetchSnapshotBytesMax) {
    public QuorumConfig {
        bootstrapServers = List.copyOf(bootstrapServers);
    }

    /// Returns the first of a controller's `controller.listener.names`, through which it connects
    /// to other replicas.
    String listener() {
        return local.endpoints().isEmpty() ? "" : local.endpoints().getFirst().listener();
    }
}
