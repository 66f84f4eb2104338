package dev.odradek.broker.forward;

import dev.odradek.base.net.PeerAddress;
import dev.odradek.raft.core.QuorumEndpoint;
import dev.odradek.raft.driver.LeaderAndEpoch;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// This node's view of the active controller, which is the leader of the metadata quorum.
///
/// @param nodeId the ID of this node
/// @param listener the name of the controller listener that this node uses
/// @param leader the current leader; called on any thread
/// @param endpoints the leader's endpoints, empty while unknown; called on any thread
public record LeaderView(
        int nodeId,
        String listener,
        Supplier<LeaderAndEpoch> leader,
        Supplier<List<QuorumEndpoint>> endpoints) {

    /// Whether this node is the leader.
    boolean isLocal() {
        return leader.get().isLeader(nodeId);
    }

    /// Returns the leader's address, or null if the leader or its address is unknown or this node
    /// is the leader.
    @Nullable PeerAddress remoteAddress() {
        LeaderAndEpoch known = leader.get();
        List<QuorumEndpoint> leaderEndpoints = endpoints.get();
        if (!known.isKnown() || known.isLeader(nodeId) || leaderEndpoints.isEmpty()) {
            return null;
        }
        QuorumEndpoint endpoint = QuorumChannels.choose(leaderEndpoints, listener);
        return new PeerAddress(endpoint.host(), endpoint.port());
    }
}
