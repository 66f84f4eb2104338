package dev.odradek.broker.coordinator;

import static dev.odradek.sim.planted.CodeEdit.dropCall;
import static dev.odradek.sim.planted.PlantedBug.Tier.BUILD;
import static dev.odradek.sim.planted.PlantedBug.bug;

import dev.odradek.sim.planted.PlantedBug;
import dev.odradek.sim.planted.PlantedBugSuite;
import dev.odradek.sim.planted.Simulation;
import java.util.List;

/// Tests that the random schedules of coordinator writes find the planted bugs.
class PlantedShardBugsTest extends PlantedBugSuite {
    private static final int SEEDS_MAX = 300;

    private static final List<PlantedBug> BUGS =
            List.of(
                    bug(118, "SERVED_AFTER_A_PARTIAL_WRITE")
                            .describedAs("queued requests read state that differs from the log")
                            .plantedBy(
                                    dropCall(
                                            "broker.coordinator.ShardDriver", "reload", "closeNow"))
                            .foundBy(ShardWriteSchedule.READS_MATCH_LOG, 1, BUILD));

    @Override
    protected List<Simulation> simulations() {
        return List.of(new Simulation(seed -> new ShardWriteSchedule(seed).run(), SEEDS_MAX, BUGS));
    }
}
