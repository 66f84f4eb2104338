package dev.odradek.raft.driver;

import dev.odradek.raft.core.QuorumEndpoint;
import java.util.List;

/// The quorum leader that this node knows, with its endpoints.
///
/// @param endpoints the leader's controller endpoints; empty if unknown, even if the leader's ID is
///   known
public record KnownLeader(LeaderAndEpoch id, List<QuorumEndpoint> endpoints) {
    public KnownLeader {
        endpoints = List.copyOf(endpoints);
    }
}
