package dev.odradek.compat.tiering;

import dev.odradek.compat.harness.Member;
import dev.odradek.compat.store.S3Proxy;
import dev.odradek.compat.traffic.NodeFault;
import dev.odradek.compat.traffic.Traffic;
import java.util.Random;

/// Kills the nodes of a tiered cluster in turn, each time together with another fault.
final class TieringFaults {
    private static final int PAUSE_MS_MAX = 2_000;

    private final TieredCluster cluster;
    private final S3Proxy store;
    private final Random random = new Random(TieredCluster.SEED);

    /// The fault that accompanies a kill.
    private enum Fault {
        /// The store refuses connections, and its uploads in flight are cut.
        STORE_KILLED,
        /// The node loses its replicas, and restarts them from the remote tier.
        REPLICAS_LOST,
        /// The store accepts connections but does not respond, and completes its requests later.
        STORE_FROZEN,
        NONE
    }

    TieringFaults(TieredCluster cluster, S3Proxy store) {
        this.cluster = cluster;
        this.store = store;
    }

    /// Runs until `kills` nodes were killed. Every second kill happens during an outage of the
    /// store.
    void run(int kills) {
        cluster.awaitTiered();
        for (int kill = 0; kill < kills; kill++) {
            Member member = cluster.members().get(kill % cluster.members().size());
            Fault fault = Fault.values()[kill % Fault.values().length];
            cluster.traffic().pause(random.nextInt(PAUSE_MS_MAX));
            inject(member, fault);
            cluster.awaitHealthy("after kill " + (kill + 1) + ", of " + member + " with " + fault);
        }
    }

    private void inject(Member member, Fault fault) {
        Traffic traffic = cluster.traffic();
        switch (fault) {
            case STORE_KILLED -> {
                store.process().kill();
                killDuringOutage(member);
                store.restart();
            }
            case STORE_FROZEN -> {
                store.process().pause();
                killDuringOutage(member);
                store.process().resume();
            }
            case REPLICAS_LOST -> {
                member.kill();
                cluster.deleteReplicas(member);
                traffic.awaitFlow();
                member.start();
            }
            case NONE -> NodeFault.KILLED.inject(member, traffic);
        }
    }

    /// The node must start and producers must continue without the store.
    private void killDuringOutage(Member member) {
        cluster.traffic().pause(PAUSE_MS_MAX + random.nextInt(PAUSE_MS_MAX));
        NodeFault.KILLED.inject(member, cluster.traffic());
        cluster.traffic().awaitFlow();
    }
}
