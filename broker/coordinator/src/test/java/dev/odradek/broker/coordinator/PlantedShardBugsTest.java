package dev.odradek.broker.coordinator;

import static dev.odradek.sim.planted.CodeEdit.dropCall;
import static dev.odradek.sim.planted.PlantedBug.Tier.BUILD;
import static dev.odradek.sim.planted.PlantedBug.bug;

import dev.odradek.sim.planted.PlantedBug;
import dev.odradek.sim.planted.PlantedBugSuite;
import dev.odradek.sim.planted.Simulation;
import java.util.List;

/// Tests that the random schedules of coordinator writes and reads find the planted bugs.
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

    private static final List<PlantedBug> READ_BUGS =
            List.of(
                    bug(153, "UNCOMMITTED_STATE_SHOWN")
                            .describedAs("reads show the latest state")
                            .plantedBy(dropCall("groups.shard.UndoMap", "visible", "view"))
                            .foundBy(ShardReadSchedule.READS_SHOW_COMMITTED_STATE, 1, BUILD),
                    bug(153, "ACKNOWLEDGED_WRITE_HIDDEN")
                            .describedAs("a new coordinator trusts its lagging high watermark")
                            .plantedBy(dropCall("groups.shard.ShardCore", "loaded", "inherit"))
                            .foundBy(ShardReadSchedule.READS_SHOW_COMMITTED_STATE, 1, BUILD),
                    bug(153, "READ_BLOCKED_BY_ANOTHER_GROUP")
                            .describedAs("reads wait until all earlier records are committed")
                            .plantedBy(
                                    dropCall(
                                            "groups.shard.ShardReads",
                                            "read",
                                            "respondWithoutWaiting"))
                            .foundBy(
                                    ShardReadSchedule.READS_WAIT_ONLY_FOR_THEIR_CHANGES, 1, BUILD));

    @Override
    protected List<Simulation> simulations() {
        return List.of(
                new Simulation(seed -> new ShardWriteSchedule(seed).run(), SEEDS_MAX, BUGS),
                new Simulation(seed -> new ShardReadSchedule(seed).run(), SEEDS_MAX, READ_BUGS));
    }
}
