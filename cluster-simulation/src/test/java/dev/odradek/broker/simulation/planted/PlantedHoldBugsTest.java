package dev.odradek.broker.simulation.planted;

import static dev.odradek.broker.simulation.scripted.SlowFollowerScheduleTest.HOLD_YIELDS;
import static dev.odradek.broker.simulation.scripted.SlowFollowerScheduleTest.LATENCY_RECOVERS;
import static dev.odradek.broker.simulation.scripted.SlowFollowerScheduleTest.NO_NEEDLESS_HOLD;
import static dev.odradek.broker.simulation.workload.slow.HoldChecks.EVERY_HOLD_ENDS;
import static dev.odradek.broker.simulation.workload.slow.HoldChecks.HOLD_IS_SAFE;
import static dev.odradek.sim.planted.CodeEdit.dropCall;
import static dev.odradek.sim.planted.PlantedBug.Tier.BUILD;
import static dev.odradek.sim.planted.PlantedBug.bug;

import dev.odradek.broker.simulation.scripted.SlowFollowerScheduleTest;
import dev.odradek.broker.simulation.scripted.SlowFollowerScheduleTest.Case;
import dev.odradek.broker.simulation.scripted.SlowFollowerScheduleTest.Ending;
import dev.odradek.broker.simulation.scripted.SlowFollowerScheduleTest.Fault;
import dev.odradek.sim.planted.PlantedBug;
import dev.odradek.sim.planted.PlantedBugSuite;
import dev.odradek.sim.planted.Simulation;
import java.util.List;

/// Tests that the schedules with slow followers find the planted bugs.
class PlantedHoldBugsTest extends PlantedBugSuite {
    private static final int SEEDS_MAX = 20;
    private static final String HOLD = "broker.partition.FollowerHold";

    /// The row of sim/faults.md.
    private static final int FAULT = 48;

    @Override
    protected List<Simulation> simulations() {
        return List.of(
                schedule(
                        Fault.SLOW_LINK,
                        bug(FAULT, "HELD_FOLLOWER_DELAYS_COMMITS")
                                .describedAs("a held follower counts as about to join the ISR")
                                .plantedBy(
                                        dropCall(
                                                "broker.partition.Followers",
                                                "isAboutToJoin",
                                                "isHeldOut"))
                                .foundBy(LATENCY_RECOVERS, BUILD)),
                schedule(
                        Fault.FROZEN,
                        bug(FAULT, "HOLD_NEVER_ENDS")
                                .describedAs("a follower that has recovered stays out of the ISR")
                                .plantedBy(dropCall(HOLD, "visit", "release"))
                                .foundBy(EVERY_HOLD_ENDS, BUILD)),
                schedule(
                        Ending.MEMBER_KILLED,
                        bug(FAULT, "HOLD_OUTLASTS_OTHER_MEMBER")
                                .describedAs(
                                        "the ISR stays too small although a replica could join")
                                .plantedBy(dropCall(HOLD, "review", "release"))
                                .foundBy(HOLD_YIELDS, BUILD)),
                schedule(
                        Ending.LEADER_STOPPED,
                        bug(FAULT, "LEADER_STOPS_BEFORE_HELD_FOLLOWER_RETURNS")
                                .describedAs("a controlled shutdown leaves an ISR of one")
                                .plantedBy(
                                        dropCall(
                                                "broker.partition.IsrUpdater",
                                                "isReadyForHandover",
                                                "hasFollowerHold"))
                                .foundBy(HOLD_YIELDS, BUILD)),
                schedule(
                        Case.MIN_ISR_OF_THREE,
                        bug(FAULT, "HOLD_BELOW_MIN_ISR")
                                .describedAs("a hold makes the partition reject writes")
                                .plantedBy(dropCall(HOLD, "isSafe", "membersMin"))
                                .foundBy(HOLD_IS_SAFE, BUILD)),
                schedule(
                        Case.DISTANT_RACK,
                        bug(FAULT, "HOLD_OF_SECOND_RACK")
                                .describedAs(
                                        "the only replica in another rack is dropped for its distance")
                                .plantedBy(dropCall(HOLD, "isSafe", "losesSecondRack"))
                                .foundBy(HOLD_IS_SAFE, BUILD)),
                schedule(
                        Case.REASSIGNMENT,
                        bug(FAULT, "HOLD_DURING_REASSIGNMENT")
                                .describedAs("a hold keeps a reassignment from completing")
                                .plantedBy(dropCall(HOLD, "isSafe", "isReassigning"))
                                .foundBy(HOLD_IS_SAFE, BUILD)),
                schedule(
                        Case.SECOND_SLOW_BROKER,
                        bug(FAULT, "TWO_BROKERS_HELD")
                                .describedAs("a leader holds out a second broker")
                                .plantedBy(
                                        dropCall(
                                                "broker.partition.FollowerDelays",
                                                "tryHold",
                                                "holdsOtherThan"))
                                .foundBy(HOLD_IS_SAFE, BUILD)),
                schedule(
                        Case.SLOW_LEADER,
                        bug(FAULT, "SLOW_LEADER_BLAMES_FOLLOWER")
                                .describedAs("KIP-501: a slow leader removes a healthy follower")
                                .plantedBy(
                                        dropCall(
                                                "broker.partition.FollowerSpeed",
                                                "isLong",
                                                "othersLatencyMs"))
                                .foundBy(NO_NEEDLESS_HOLD, BUILD)),
                schedule(
                        Case.FROZEN_LEADER,
                        bug(FAULT, "FROZEN_LEADER_BLAMES_FOLLOWER")
                                .describedAs("the leader's own pause counts as a follower's delay")
                                .plantedBy(
                                        dropCall(
                                                "broker.partition.FollowerDelays",
                                                "visitAll",
                                                "runningSinceMs"))
                                .foundBy(NO_NEEDLESS_HOLD, BUILD)),
                schedule(
                        Case.LINGERING_FETCHES,
                        bug(FAULT, "LINGERING_FETCH_COUNTS_AS_DELAY")
                                .describedAs(
                                        "a follower is blamed while the leader fills its response")
                                .plantedBy(
                                        dropCall(
                                                "broker.partition.DelaySample",
                                                "delayOf",
                                                "lingerMs"))
                                .foundBy(NO_NEEDLESS_HOLD, BUILD)));
    }

    private static Simulation schedule(Fault fault, PlantedBug bug) {
        return new Simulation(
                seed -> SlowFollowerScheduleTest.run(fault, seed), SEEDS_MAX, List.of(bug));
    }

    private static Simulation schedule(Ending ending, PlantedBug bug) {
        return new Simulation(
                seed -> SlowFollowerScheduleTest.run(ending, seed), SEEDS_MAX, List.of(bug));
    }

    private static Simulation schedule(Case situation, PlantedBug bug) {
        return new Simulation(
                seed -> SlowFollowerScheduleTest.run(situation, seed), SEEDS_MAX, List.of(bug));
    }
}
