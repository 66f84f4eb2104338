package dev.odradek.raft.driver;

import dev.odradek.raft.core.QuorumEndpoint;

/// The ways in which an address can fail to lead to a node of a [QuorumCluster].
enum WrongAddress {
    REFUSED,
    SILENT,
    /// Works only on the node's own host.
    LOCALHOST,
    OTHER_VOTER;

    QuorumEndpoint of(int nodeId) {
        return switch (this) {
            case REFUSED -> QuorumCluster.endpoint(70 + nodeId);
            case SILENT -> new QuorumEndpoint("CONTROLLER", QuorumNetwork.SILENT_HOST, nodeId);
            case LOCALHOST -> new QuorumEndpoint("CONTROLLER", QuorumNetwork.OWN_HOST, 9093);
            case OTHER_VOTER -> QuorumCluster.endpoint(nodeId % 3 + 1);
        };
    }
}
