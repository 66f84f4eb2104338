package dev.odradek.raft.simulation;

import dev.odradek.raft.driver.AddressWorld;
import dev.odradek.sim.planted.PlantedBugSuite;
import dev.odradek.sim.planted.Simulation;
import java.util.List;

/// Verifies that the quorum simulation finds the planted bugs.
class PlantedQuorumBugsTest extends PlantedBugSuite {
    private static final int SEEDS_MAX = 200;

    @Override
    protected List<Simulation> simulations() {
        return List.of(
                new Simulation(
                        seed -> new QuorumWorld(seed).run(), SEEDS_MAX, PlantedQuorumBugs.ALL),
                new Simulation(
                        seed -> new QuorumWorld(seed).run(),
                        QuorumWorld::hasLateReads,
                        SEEDS_MAX,
                        PlantedQuorumBugs.IN_LATE_READS),
                new Simulation(
                        seed -> new QuorumWorld(seed).run(),
                        QuorumWorld::mayHaveDamage,
                        SEEDS_MAX,
                        PlantedQuorumBugs.AFTER_DAMAGE),
                new Simulation(
                        seed -> new AddressWorld(seed).run(),
                        SEEDS_MAX,
                        PlantedQuorumBugs.WITH_WRONG_ADDRESSES));
    }
}
