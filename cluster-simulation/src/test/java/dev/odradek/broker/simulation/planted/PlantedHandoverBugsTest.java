package dev.odradek.broker.simulation.planted;

import static dev.odradek.sim.planted.CodeEdit.dropCall;
import static dev.odradek.sim.planted.CodeEdit.dropLoad;
import static dev.odradek.sim.planted.PlantedBug.Tier.BUILD;
import static dev.odradek.sim.planted.PlantedBug.Tier.SEARCH;
import static dev.odradek.sim.planted.PlantedBug.bug;

import dev.odradek.broker.simulation.invariant.History;
import dev.odradek.broker.simulation.scripted.HandoverScheduleTest;
import dev.odradek.broker.simulation.scripted.HandoverScheduleTest.Cause;
import dev.odradek.sim.planted.CodeEdit;
import dev.odradek.sim.planted.PlantedBug;
import dev.odradek.sim.planted.PlantedBugSuite;
import dev.odradek.sim.planted.Simulation;
import java.util.List;

/// Tests that the random handovers find the planted bugs.
class PlantedHandoverBugsTest extends PlantedBugSuite {
    private static final int SEEDS_MAX = 50;
    private static final String HANDOVER = "broker.partition.Handover";
    static final CodeEdit FORGETS_HOLD = dropLoad(HANDOVER, "begin", "registration");
    static final CodeEdit BEGINS_WITHOUT_HOLD = dropCall(HANDOVER, "begin", "holdIfUrgent");
    private static final CodeEdit DELAYS_HOLD = dropCall(HANDOVER, "holdIfUrgent", "isUrgent");
    private static final CodeEdit DEMOTES_AT_ONCE =
            dropCall("controller.balance.slow.LeaderHandover", "takeAway", "defer");

    /// The row of sim/faults.md.
    private static final int FAULT = 8;

    /// Bugs for [PlantedClusterBugsTest], which show that whole clusters produce these faults too.
    static final List<PlantedBug> IN_DEMOTIONS =
            List.of(
                    bug(FAULT, "DEMOTED_WITHOUT_HANDOVER_IN_CLUSTER")
                            .describedAs("the balancer replaces a slow leader at once")
                            .plantedBy(DEMOTES_AT_ONCE)
                            .foundBy(History.ACKNOWLEDGED_KEPT, 422, SEARCH));

    @Override
    protected List<Simulation> simulations() {
        return List.of(
                schedule(
                        Cause.SHUTDOWN,
                        bug(FAULT, "NEW_EPOCH_ENDS_HOLD")
                                .describedAs(
                                        "a reassignment during a controlled shutdown cancels the handover")
                                .plantedBy(FORGETS_HOLD, BEGINS_WITHOUT_HOLD)
                                .foundBy(History.ACKNOWLEDGED_KEPT, 4, BUILD)),
                schedule(
                        Cause.SHUTDOWN,
                        bug(FAULT, "URGENT_HOLD_WAITS_FOR_FOLLOWERS")
                                .describedAs(
                                        "one stalled follower makes a healthy successor lose records")
                                .plantedBy(DELAYS_HOLD)
                                .foundBy(History.ACKNOWLEDGED_KEPT, 2, BUILD)),
                schedule(
                        Cause.SLOW_LEADER,
                        bug(FAULT, "DEMOTED_WITHOUT_HANDOVER")
                                .describedAs("the balancer replaces a slow leader at once")
                                .plantedBy(DEMOTES_AT_ONCE)
                                .foundBy(History.ACKNOWLEDGED_KEPT, 1, BUILD)),
                schedule(
                        Cause.FULL_DISK,
                        bug(FAULT, "FULL_LEADER_WITHDRAWN_WITHOUT_HANDOVER")
                                .describedAs(
                                        "a leader with a full disk does not wait for its followers")
                                .plantedBy(
                                        dropCall(
                                                "broker.replica.local.DirectoryHandover",
                                                "check",
                                                "resignIn"))
                                .foundBy(History.ACKNOWLEDGED_KEPT, 1, BUILD)));
    }

    private static Simulation schedule(Cause cause, PlantedBug bug) {
        return new Simulation(
                seed -> HandoverScheduleTest.run(cause, seed), SEEDS_MAX, List.of(bug));
    }
}
