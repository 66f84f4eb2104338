package dev.odradek.raft.driver;

import dev.odradek.raft.core.QuorumEndpoint;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The version and listener of an incoming request.
///
/// @param apiVersion the version of the request, and therefore of the response
/// @param listener the listener name, which selects the leader's endpoint in the response
public record RequestOrigin(short apiVersion, String listener) {
    /// Returns the endpoint for the request's listener, or null if the node has no such endpoint.
    @Nullable QuorumEndpoint reachable(List<QuorumEndpoint> endpoints) {
        for (QuorumEndpoint endpoint : endpoints) {
            if (endpoint.listener().equals(listener)) {
                return endpoint;
            }
        }
        return null;
    }
}
