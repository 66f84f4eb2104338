package dev.odradek.log.node;

import dev.odradek.sim.planted.PlantedBugSuite;
import dev.odradek.sim.planted.Simulation;
import java.util.List;

/// Checks that the random log schedules find planted bugs.
class PlantedLogBugsTest extends PlantedBugSuite {
    private static final int SEEDS_MAX = 6_000;

    @Override
    protected List<Simulation> simulations() {
        return List.of(
                new Simulation(
                        seed -> new LogSchedule(seed).run(), SEEDS_MAX, PlantedLogBugs.IN_CRASHES),
                new Simulation(
                        seed -> LogSchedule.crashingInCleaner(seed).run(),
                        SEEDS_MAX,
                        PlantedLogBugs.IN_CLEANER),
                new Simulation(
                        seed -> new TieredLogSchedule(seed).run(),
                        SEEDS_MAX,
                        PlantedTieredLogBugs.ALL),
                new Simulation(
                        seed -> new OutdatedEpochSchedule(seed).run(),
                        SEEDS_MAX,
                        PlantedEpochBugs.ALL),
                new Simulation(
                        seed -> new MoveSchedule(seed).run(), SEEDS_MAX, PlantedLogBugs.IN_MOVES),
                new Simulation(
                        seed -> new WriteBackSchedule(seed).run(),
                        SEEDS_MAX,
                        PlantedLogBugs.IN_WRITE_BACK),
                new Simulation(
                        seed -> new CheckpointSchedule(seed).run(),
                        SEEDS_MAX,
                        PlantedLogBugs.IN_CHECKPOINTS));
    }
}
