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
                cluster(Preset.PLAIN, PlantedClusterBugs.ALL),
                cluster(Preset.LOSSES, PlantedLossBugs.ALL),
                cluster(Preset.TRANSACTIONS, PlantedTransactionBugs.ALL),
                cluster(Preset.GROUPS, PlantedGroupBugs.ALL),
                cluster(Preset.SHARES, PlantedShareBugs.ALL),
                cluster(Preset.UPGRADES, PlantedUpgradeBugs.ALL),
                cluster(Preset.PIPELINE, PlantedPipelineBugs.ALL),
                cluster(Preset.SLOW, PlantedSlowBugs.ALL),
                cluster(Preset.COMPACTION, PlantedCompactionBugs.ALL),
                cluster(Preset.TIERING, PlantedTierBugs.ALL),
                new Simulation(
                        _ -> new EvacuationSpeedTest().drainKeepsAllTargetsBusy(),
                        1,
                        PlantedBalancerBugs.IN_DRAIN),
                cluster(Preset.BALANCER, PlantedBalancerBugs.ALL));
    }

    /// Excludes the console, net and security tests. They do not exercise replication, and some
    /// need their own working directory.
    @Override
    protected boolean isUnitTest(String className) {
        return super.isUnitTest(className)
                && !className.matches(".*\\.(console|net|security)\\..*");
    }

    private static Simulation cluster(Preset preset, List<PlantedBug> bugs) {
        return new Simulation(
                seed -> new ClusterRun(preset, seed, MAX_BROKERS).run(),
                preset == Preset.BALANCER ? MAX_BALANCER_SEEDS : MAX_SEEDS,
                bugs);
    }
}
