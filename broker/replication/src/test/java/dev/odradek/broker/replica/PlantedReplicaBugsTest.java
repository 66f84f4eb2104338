package dev.odradek.broker.replica;

import static dev.odradek.sim.planted.CodeEdit.dropCall;
import static dev.odradek.sim.planted.CodeEdit.dropLoad;
import static dev.odradek.sim.planted.PlantedBug.Tier.BUILD;
import static dev.odradek.sim.planted.PlantedBug.Tier.LONG;
import static dev.odradek.sim.planted.PlantedBug.bug;

import dev.odradek.sim.planted.PlantedBug;
import dev.odradek.sim.planted.PlantedBugSuite;
import dev.odradek.sim.planted.Simulation;
import java.util.List;

/// Tests that the random schedules of replication find the planted bugs.
class PlantedReplicaBugsTest extends PlantedBugSuite {
    private static final int SEEDS_MAX = 1_000;

    private static final List<PlantedBug> IN_ISR =
            List.of(
                    bug(7, "ISR_JOINED_ON_FETCH_OF_PREVIOUS_PROCESS")
                            .describedAs(
                                    "KIP-903: a fetch without a broker epoch still counts after a restart")
                            .plantedBy(
                                    dropLoad(
                                            "broker.partition.FollowerProgress",
                                            "isEligible",
                                            "processEpoch"),
                                    dropCall(
                                            "broker.partition.FollowerProgress",
                                            "isEligible",
                                            "epoch"))
                            .foundBy(IsrSchedule.ISR_CANDIDATE_COMPLETE, 1, BUILD),
                    bug(135, "LATE_PROPOSAL_REPLACES_NEWER_ONE")
                            .describedAs("the leader waits for a result that never arrives")
                            .plantedBy(
                                    dropCall(
                                            "broker.replica.AlterPartitionSender",
                                            "propose",
                                            "isSuperseded"))
                            .foundBy(IsrSchedule.ISR_RECOVERS, 9, BUILD));

    private static final List<PlantedBug> IN_COPIES =
            List.of(
                    bug(35, "COMPACTED_LOG_COPIED_FROM_TWO_LEADERS")
                            .describedAs(
                                    "one leader sends a value whose tombstone the next has removed")
                            .plantedBy(
                                    dropCall(
                                            "broker.replica.ReplicaFetcher",
                                            "onPartitionResponse",
                                            "mustRestartCopy"))
                            .foundBy(CompactedCopySchedule.ISR_HAS_LATEST_VALUES, 84, LONG));

    @Override
    protected List<Simulation> simulations() {
        return List.of(
                new Simulation(seed -> new IsrSchedule(seed).run(), SEEDS_MAX, IN_ISR),
                new Simulation(
                        seed -> new CompactedCopySchedule(seed).run(), SEEDS_MAX, IN_COPIES));
    }
}
