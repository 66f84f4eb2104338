package dev.odradek.balance.simulation;

import dev.odradek.balance.InventedCluster;
import dev.odradek.balance.Move;

/// The replicas that a sequence of moves copies. A replica that moves twice counts twice.
record Copies(long replicas, long bytes) {
    /// Runs the planner until it rests.
    static Copies untilRest(InventedCluster cluster) {
        long replicas = 0;
        long bytes = 0;
        for (Move move : cluster.settleForGood()) {
            if (move.change() instanceof Move.Replicas(var from, var to, var _)) {
                int added = ClusterFacts.minus(to, from).size();
                replicas += added;
                bytes +=
                        added
                                * cluster.partition(move.topic(), move.partition().partition())
                                        .sizeBytes;
            }
        }
        return new Copies(replicas, bytes);
    }
}
