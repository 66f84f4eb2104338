package dev.odradek.groups.streams;

import dev.odradek.sim.planted.PlantedBugSuite;
import dev.odradek.sim.planted.Simulation;
import java.util.List;

/// Verifies that the random streams group schedules find the planted bugs.
class PlantedStreamsGroupBugsTest extends PlantedBugSuite {
    private static final int SEEDS_MAX = 200;

    @Override
    protected List<Simulation> simulations() {
        return List.of(
                new Simulation(
                        seed -> new StreamsGroupSchedule(seed).run(),
                        SEEDS_MAX,
                        PlantedStreamsGroupBugs.IN_MEMBERSHIP),
                new Simulation(
                        seed -> new DescriptionSchedule(seed).run(),
                        SEEDS_MAX,
                        PlantedStreamsGroupBugs.IN_DESCRIPTIONS));
    }
}
