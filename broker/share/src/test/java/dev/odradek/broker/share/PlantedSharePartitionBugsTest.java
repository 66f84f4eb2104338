package dev.odradek.broker.share;

import dev.odradek.broker.share.deadletter.DeadLetterChainSchedule;
import dev.odradek.sim.planted.PlantedBugSuite;
import dev.odradek.sim.planted.Simulation;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;

/// Tests that the random share partition schedules find the planted bugs.
class PlantedSharePartitionBugsTest extends PlantedBugSuite {
    private static final int SEEDS_MAX = 500;

    @Override
    protected List<Simulation> simulations() {
        return List.of(
                new Simulation(
                        PlantedSharePartitionBugsTest::runSchedule,
                        SEEDS_MAX,
                        PlantedSharePartitionBugs.ALL),
                new Simulation(
                        seed -> new DeadLetterChainSchedule(seed).run(),
                        SEEDS_MAX,
                        PlantedSharePartitionBugs.IN_CHAINS));
    }

    /// The suite deletes the temporary directory of the JVM that runs this method.
    private static void runSchedule(long seed) throws IOException {
        new ShareGroupSchedule(seed, Files.createTempDirectory("schedule")).run();
    }
}
