package dev.odradek.broker.simulation.fault;

import dev.odradek.broker.simulation.cluster.SimCluster;
import dev.odradek.broker.simulation.node.ClusterNode;

/// Shuts a broker down, and keeps it down until [#end] is called or the cluster is healed.
final class Outage {
    private boolean isDown;
    private boolean isOver;

    private Outage() {}

    /// Whether a broker runs, and no other fault is waiting for it to stop.
    static boolean canBegin(ClusterNode broker) {
        return broker.isServing() && !broker.awaitsMaintenance();
    }

    /// @param broker one for which [#canBegin] holds
    static Outage begin(SimCluster cluster, ClusterNode broker) {
        var outage = new Outage();
        cluster.note("outage of " + broker);
        broker.beforeStart(_ -> {
            outage.isDown = true;
            return outage.isOver || cluster.isHealed();
        });
        broker.restart();
        return outage;
    }

    /// Whether the broker's process has exited.
    boolean isDown() {
        return isDown;
    }

    void end() {
        isOver = true;
    }
}
