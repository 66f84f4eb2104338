package dev.odradek.broker.node;

import dev.odradek.base.task.TaskQueue;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.table.NodeSettings;
import dev.odradek.broker.forward.ActiveController;
import dev.odradek.broker.forward.ControllerChannel;
import dev.odradek.broker.forward.LeaderView;
import dev.odradek.broker.peer.PeerChannels;
import dev.odradek.raft.driver.MetadataQuorum;

/// The channels to the active controller, on this node or on another.
///
/// @param active returns each response as soon as it arrives
/// @param awaitingApplied for client requests: delays each response until this node has applied the
///   change
public record ControllerChannels(ControllerChannel active, ControllerChannel awaitingApplied) {
    /// The longest time that a response waits for this node to apply the change.
    private static final long APPLY_WAIT_MS_MAX = 1_000;

    /// @param local the controller in this process, or [ControllerChannel#NONE]
    /// @param remote channels to the controllers on other nodes
    /// @param loop the event loop to which the state of requests in flight is confined
    public static ControllerChannels open(
            NodeContext node, ControllerChannel local, PeerChannels remote, TaskQueue loop) {
        BrokerConfig config = node.config();
        MetadataQuorum quorum = node.metadata().quorum();
        var leader =
                new LeaderView(
                        node.nodeId(),
                        config.listeners().controllerNames().getFirst(),
                        quorum::knownLeader);
        var active =
                new ActiveController(
                        leader,
                        local,
                        remote,
                        loop,
                        node.clock(),
                        config.get(NodeSettings.BROKER_SESSION_TIMEOUT_MS),
                        node.metadata()::onReportedCommit);
        return new ControllerChannels(
                active,
                ControllerChannel.awaitingApplied(
                        active,
                        node.metadata()::appliedAllCommitted,
                        node.lifecycleQueue(),
                        APPLY_WAIT_MS_MAX));
    }
}
