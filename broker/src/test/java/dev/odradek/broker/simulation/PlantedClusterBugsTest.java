package dev.odradek.broker.simulation;

import dev.odradek.sim.planted.PlantedBug;
import dev.odradek.sim.planted.PlantedBugSuite;
import dev.odradek.sim.planted.Simulation;
import java.util.List;

/// Checks that the cluster simulations find planted bugs.
class PlantedClusterBugsTest extends PlantedBugSuite {
    private static final int MAX_BROKERS = 3;
    private static final int MAX_SEEDS = 100;
    private static final int MAX_BALANCER_SEEDS = 300;

    @Override
    protected List<Simulation> simulations() {
        return List.of(
                cluster(ClientKind.PLAIN, PlantedClusterBugs.ALL),
                cluster(ClientKind.TRANSACTIONAL, PlantedTransactionBugs.ALL),
                cluster(ClientKind.IN_GROUPS, PlantedGroupBugs.ALL),
                cluster(ClientKind.SHARING, PlantedShareBugs.ALL),
                cluster(ClientKind.UPGRADING, PlantedUpgradeBugs.ALL),
                new Simulation(seed -> new SlowWorld(seed).run(), MAX_SEEDS, PlantedSlowBugs.ALL),
                new Simulation(seed -> new TierWorld(seed).run(), MAX_SEEDS, PlantedTierBugs.ALL),
                new Simulation(
                        seed -> new BalancerWorld(seed).run(),
                        MAX_BALANCER_SEEDS,
                        PlantedBalancerBugs.ALL));
    }

    /// Excludes the console, net and security tests. They do not exercise replication, and some
    /// need their own working directory.
    @Override
    protected boolean isUnitTest(String className) {
        return super.isUnitTest(className)
                && !className.matches(".*\\.(console|net|security)\\..*");
    }

    private static Simulation cluster(ClientKind clients, List<PlantedBug> bugs) {
        return new Simulation(
                seed -> new ClusterWorld(seed, MAX_BROKERS, clients).run(), MAX_SEEDS, bugs);
    }
}
