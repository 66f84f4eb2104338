package dev.odradek.balance.simulation;

import dev.odradek.sim.planted.PlantedBugSuite;
import dev.odradek.sim.planted.Simulation;
import java.util.List;

/// Verifies that the planner's simulation finds the planted bugs.
class PlantedPlannerBugsTest extends PlantedBugSuite {
    private static final int SEEDS_MAX = 200;

    @Override
    protected List<Simulation> simulations() {
        return List.of(
                new Simulation(
                        seed -> new PlannerSchedule(seed).run(),
                        SEEDS_MAX,
                        PlantedPlannerBugs.ALL));
    }
}
