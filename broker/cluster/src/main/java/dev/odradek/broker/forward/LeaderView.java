package dev.odradek.broker.forward;

import dev.odradek.base.net.PeerAddress;
import dev.odradek.raft.core.QuorumEndpoint;
import dev.odradek.raft.driver.LeaderAndEpoch;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Where this node believes the active controller to be: where the metadata quorum's leader is.
///
/// @param nodeId this node
/// @param listener name of the listener that this node's controllers use
/// @param leader who leads; any thread
/// @param endpoints where the leader listens, empty while that is not known; any thread
public record LeaderView(
        int nodeId,
        String listener,
        Supplier<LeaderAndEpoch> leader,
        Supplier<List<QuorumEndpoint>> endpoints) {

    /// Whether this node leads.
    boolean isHere() {
        return leader.get().isLeader(nodeId);
    }

    /// Null while nobody leads, or nobody knows where, or when this node leads.
    @Nullable PeerAddress elsewhere() {
        LeaderAndEpoch known = leader.get();
        List<QuorumEndpoint> listens = endpoints.get();
        if (!known.isKnown() || known.isLeader(nodeId) || listens.isEmpty()) {
            return null;
        }
        QuorumEndpoint endpoint = QuorumChannels.choose(listens, listener);
        return new PeerAddress(endpoint.host(), endpoint.port());
    }
}
