package dev.odradek.groups.consumer;

import dev.odradek.sim.planted.PlantedBugSuite;
import dev.odradek.sim.planted.Simulation;
import java.util.List;

/// Verifies that the random consumer group schedules find the planted bugs.
class PlantedConsumerGroupBugsTest extends PlantedBugSuite {
    private static final int SEEDS_MAX = 500;

    @Override
    protected List<Simulation> simulations() {
        return List.of(
                new Simulation(
                        seed -> new ConsumerGroupSchedule(seed).run(),
                        SEEDS_MAX,
                        PlantedConsumerGroupBugs.IN_MEMBERSHIP),
                new Simulation(
                        seed -> new SubscriptionSchedule(seed).run(),
                        SEEDS_MAX,
                        PlantedConsumerGroupBugs.IN_SUBSCRIPTIONS));
    }
}
