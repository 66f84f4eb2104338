package dev.odradek.broker.simulation.workload.partition;

import dev.odradek.broker.simulation.cluster.SimCluster;
import dev.odradek.broker.simulation.node.ClusterNode;
import dev.odradek.sim.SimProcess;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;

/// Starts a client inside each process that hosts replicas, until the cluster is healed.
final class BrokerProcesses {
    private static final long POLL_MS = 100;

    private final SimCluster cluster;
    private final Consumer<ClusterNode> startClient;
    private final Set<SimProcess> served = new HashSet<>();

    BrokerProcesses(SimCluster cluster, Consumer<ClusterNode> startClient) {
        this.cluster = cluster;
        this.startClient = startClient;
    }

    void watch() {
        for (ClusterNode node : cluster.state.nodes()) {
            if (node.isServing()
                    && !node.partitions().isEmpty()
                    && served.add(node.machine.process())) {
                startClient.accept(node);
            }
        }
        cluster.scheduleUnlessHealed(POLL_MS, this::watch);
    }
}
