package dev.odradek.raft.core;

import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A voter as `VotersRecord` describes it. Equality ignores the order of the endpoints, because
/// Apache Kafka's leaders write them in a different order than they receive them.
///
/// @param endpoints the listeners in record order; empty if unknown
/// @param kraftVersionMin the lowest `kraft.version` that the voter supports
/// @param kraftVersionMax the highest `kraft.version` that the voter supports
public record VoterNode(
        ReplicaKey key,
        List<QuorumEndpoint> endpoints,
        short kraftVersionMin,
        short kraftVersionMax) {
    public VoterNode {
        endpoints = List.copyOf(endpoints);
    }

    /// Creates a voter from `controller.quorum.voters`, which provides only an ID and an address.
    public static VoterNode ofStatic(int id, QuorumEndpoint endpoint) {
        return new VoterNode(ReplicaKey.of(id), List.of(endpoint), (short) 0, (short) 0);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof VoterNode voter
                && key.equals(voter.key)
                && Set.copyOf(endpoints).equals(Set.copyOf(voter.endpoints))
                && kraftVersionMin == voter.kraftVersionMin
                && kraftVersionMax == voter.kraftVersionMax;
    }

    @Override
    public int hashCode() {
        return Objects.hash(key, Set.copyOf(endpoints), kraftVersionMin, kraftVersionMax);
    }

    /// Returns the endpoint of a listener, or null if the voter has none.
    @Nullable QuorumEndpoint endpoint(String listener) {
        for (QuorumEndpoint endpoint : endpoints) {
            if (endpoint.listener().equals(listener)) {
                return endpoint;
            }
        }
        return null;
    }

    /// Whether both have the same endpoint for a listener.
    boolean hasAddressOf(VoterNode other, String listener) {
        return Objects.equals(endpoint(listener), other.endpoint(listener));
    }

    public boolean supportsKraftVersion(short version) {
        return version >= kraftVersionMin && version <= kraftVersionMax;
    }
}
