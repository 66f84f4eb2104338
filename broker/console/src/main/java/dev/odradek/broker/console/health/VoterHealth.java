package dev.odradek.broker.console.health;

import dev.odradek.broker.config.table.QuorumSettings;
import dev.odradek.broker.node.NodeContext;
import dev.odradek.raft.driver.MetadataQuorum;
import org.jspecify.annotations.Nullable;

/// Decides whether the metadata quorum can count on this node while another voter restarts.
public final class VoterHealth {
    private VoterHealth() {}

    /// Returns the reason why it cannot; null if it can, or if the node is not a controller. Does
    /// not block.
    public static @Nullable String obstacle(NodeContext node) {
        if (!node.config().isController()) {
            return null;
        }
        MetadataQuorum quorum = node.metadata().quorum();
        if (!quorum.isCaughtUp() || !node.metadata().publisher().first().isDone()) {
            return "the controller has not caught up with the metadata log";
        }
        if (quorum.isVoter()) {
            return null;
        }
        if (node.config().get(QuorumSettings.CONTROLLER_QUORUM_AUTO_JOIN_ENABLE)) {
            return "the controller has not joined the quorum yet";
        }
        // No majority depends on a controller that is only an observer, unless the quorum still
        // counts the directory that this one replaced.
        return quorum.voters().get(node.nodeId()) == null
                ? null
                : "the quorum lists this controller with another directory ID: remove that voter"
                        + " and add this one with kafka-metadata-quorum.sh";
    }
}
