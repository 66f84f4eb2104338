package dev.odradek.broker.simulation.planted;

import dev.odradek.broker.simulation.ClusterRun;
import dev.odradek.broker.simulation.cluster.Preset;
import dev.odradek.broker.simulation.cluster.Recipe;
import dev.odradek.broker.simulation.cluster.Scenario;
import dev.odradek.broker.simulation.cluster.Trait;
import dev.odradek.broker.simulation.scripted.EvacuationSpeedTest;
import dev.odradek.sim.planted.PlantedBug;
import dev.odradek.sim.planted.PlantedBugSuite;
import dev.odradek.sim.planted.Simulation;
import java.util.List;
import java.util.stream.Stream;

/// Checks that the cluster simulations find planted bugs.
class PlantedClusterBugsTest extends PlantedBugSuite {
    private static final int MAX_BROKERS = 3;
    private static final int MAX_SEEDS = 100;
    private static final int MAX_SHORT_SEEDS = 1_000;
    private static final int MAX_BALANCER_SEEDS = 300;

    @Override
    protected List<Simulation> simulations() {
        return List.of(
                new Simulation(
                        seed -> new ClusterRun(new Recipe(Preset.DEFAULT, seed)).run(),
                        MAX_SHORT_SEEDS,
                        PlantedRevertedFixes.ALL),
                cluster(Preset.PLAIN, PlantedClusterBugs.IN_LONG_RUNS),
                cluster(Preset.LOSSES, PlantedClusterBugs.UNDER_FREQUENT_FAULTS),
                cluster(
                        Preset.LOSSES,
                        PlantedClusterBugs.AFTER_UNCLEAN_ELECTIONS,
                        Trait.UNCLEAN_ELECTIONS),
                shortRuns(PlantedClusterBugs.IN_SHORT_RUNS),
                shortRuns(PlantedPartitionBugs.IN_APPEND_TIMES, Trait.APPEND_TIMES),
                shortRuns(
                        PlantedPartitionBugs.IN_FETCH_WAITS,
                        Trait.FETCH_MINIMUMS,
                        Trait.TRANSACTIONS),
                cluster(Preset.LOSSES, PlantedLossBugs.ALL),
                shortRuns(PlantedLossBugs.IN_REPAIRS, Trait.SCRUB),
                shortRuns(PlantedTransactionBugs.IN_SHORT_RUNS, Trait.TRANSACTIONS),
                longRuns(PlantedTransactionBugs.IN_LONG_RUNS, Trait.TRANSACTIONS),
                cluster(
                        Preset.COORDINATORS,
                        PlantedTransactionBugs.UNDER_CHURN,
                        Trait.TRANSACTIONS),
                shortRuns(PlantedLossBugs.UNDER_WRONG_EPOCHS, Trait.WRONG_EPOCH_START),
                shortRuns(PlantedGroupBugs.IN_SHORT_RUNS, Trait.GROUPS),
                longRuns(PlantedGroupBugs.IN_LONG_RUNS, Trait.GROUPS),
                cluster(Preset.COORDINATORS, PlantedGroupBugs.UNDER_CHURN, Trait.GROUPS),
                shortRuns(PlantedShareBugs.IN_SHORT_RUNS, Trait.SHARE_GROUPS, Trait.DEAD_LETTERS),
                cluster(Preset.SHARES, PlantedShareBugs.IN_LONG_RUNS),
                cluster(
                        Preset.COORDINATORS,
                        PlantedShareBugs.AFTER_UNCLEAN_ELECTIONS,
                        Trait.SHARE_GROUPS,
                        Trait.UNCLEAN_ELECTIONS,
                        Trait.CALM),
                cluster(Preset.UPGRADES, PlantedUpgradeBugs.ALL),
                shortRuns(PlantedPipelineBugs.IN_SHORT_RUNS, Trait.QUOTAS),
                cluster(Preset.PIPELINE, PlantedPipelineBugs.IN_LONG_RUNS),
                shortRuns(PlantedPipelineBugs.WITH_DEAD_LETTERS, Trait.QUOTAS, Trait.DEAD_LETTERS),
                cluster(Preset.SLOW, PlantedSlowBugs.ALL),
                cluster(Preset.SLOW, PlantedSlowBugs.WITH_ONE_REPLICA, Trait.ONE_REPLICA),
                cluster(Preset.COMPACTION, PlantedCompactionBugs.ALL),
                shortRuns(PlantedRegistryBugs.ALL, Trait.REGISTRY),
                shortRuns(PlantedLegacyBugs.ALL, Trait.LEGACY_CLIENTS, Trait.TRANSACTIONS),
                shortRuns(PlantedMirrorBugs.IN_SHORT_RUNS, Trait.MIRROR),
                cluster(Preset.MIRROR, PlantedMirrorBugs.IN_LONG_RUNS),
                shortRuns(PlantedStopBugs.ALL, Trait.MIRROR),
                shortRuns(PlantedTierBugs.IN_SHORT_RUNS, Trait.TIERING),
                cluster(Preset.TIERING, PlantedTierBugs.IN_LONG_RUNS),
                cluster(
                        Preset.TIERING,
                        PlantedTierBugs.AFTER_UNCLEAN_ELECTIONS,
                        Trait.UNCLEAN_ELECTIONS),
                cluster(
                        Preset.TIERING,
                        PlantedTierBugs.AFTER_POWER_CUTS,
                        Trait.DATA_LOSS,
                        Trait.FREQUENT_FAULTS),
                cluster(Preset.TIERING, PlantedTierBugs.IN_CALM_CLUSTERS, Trait.CALM),
                new Simulation(
                        _ -> new EvacuationSpeedTest().drainKeepsAllTargetsBusy(),
                        1,
                        PlantedBalancerBugs.IN_DRAIN),
                cluster(Preset.IMPAIRMENTS, PlantedBalancerBugs.UNDER_IMPAIRMENTS),
                cluster(Preset.BALANCER, PlantedBalancerBugs.ALL),
                new Simulation(
                        seed -> new ClusterRun(Preset.BALANCER, seed, MAX_BROKERS).run(),
                        PlantedClusterBugsTest::demotesUnderAcksOne,
                        MAX_SEEDS,
                        PlantedHandoverBugsTest.IN_DEMOTIONS),
                cluster(Preset.BALANCER, PlantedBalancerBugs.WITH_TWO_LOG_DIRS, Trait.TWO_LOG_DIRS),
                cluster(Preset.BALANCER, PlantedBalancerBugs.IN_CALM_CLUSTERS, Trait.CALM));
    }

    /// Searches the default sweep. Its seeds change too often to be worth recording.
    private static Simulation shortRuns(List<PlantedBug> bugs, Trait... added) {
        return new Simulation(runWith(Preset.DEFAULT, added), MAX_SHORT_SEEDS, bugs);
    }

    private static Simulation longRuns(List<PlantedBug> bugs, Trait... added) {
        return new Simulation(runWith(Preset.PLAIN, added), MAX_SEEDS, bugs);
    }

    private static Simulation.Run runWith(Preset preset, Trait... added) {
        List<String> names = Stream.of(added).map(Trait::name).toList();
        return seed -> new ClusterRun(new Recipe(preset, seed, MAX_BROKERS).with(names)).run();
    }

    /// @param needed the traits without which a seed is skipped
    private static Simulation cluster(Preset preset, List<PlantedBug> bugs, Trait... needed) {
        return new Simulation(
                seed -> new ClusterRun(preset, seed, MAX_BROKERS).run(),
                seed ->
                        Scenario.of(new Recipe(preset, seed, MAX_BROKERS))
                                .traits()
                                .containsAll(List.of(needed)),
                preset == Preset.BALANCER ? MAX_BALANCER_SEEDS : MAX_SEEDS,
                bugs);
    }

    private static boolean demotesUnderAcksOne(long seed) {
        Scenario scenario = Scenario.of(new Recipe(Preset.BALANCER, seed, MAX_BROKERS));
        return scenario.has(Trait.ACKS_ONE) && ClusterRun.setupOf(scenario, seed).hasSlowBroker;
    }
}
