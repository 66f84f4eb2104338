package dev.odradek.broker.forward;

import dev.odradek.base.net.PeerAddress;
import dev.odradek.raft.core.QuorumEndpoint;
import dev.odradek.raft.driver.KnownLeader;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// This node's view of the active controller, which is the leader of the metadata quorum.
///
/// @param nodeId the ID of this node
/// @param listener the name of the controller listener that this node uses
/// @param leader the current leader; called on any thread
public record LeaderView(int nodeId, String listener, Supplier<KnownLeader> leader) {
    /// A leader on another node.
    record Remote(int nodeId, PeerAddress address) {}

    /// Whether this node is the leader.
    boolean isLocal() {
        return leader.get().id().isLeader(nodeId);
    }

    /// Returns the leader, or null if it or its address is unknown or this node is the leader.
    @Nullable Remote remote() {
        KnownLeader known = leader.get();
        if (!known.id().isKnown() || known.id().isLeader(nodeId) || known.endpoints().isEmpty()) {
            return null;
        }
        QuorumEndpoint endpoint = QuorumChannels.choose(known.endpoints(), listener);
        return new Remote(known.id().leaderId(), new PeerAddress(endpoint.host(), endpoint.port()));
    }
}
