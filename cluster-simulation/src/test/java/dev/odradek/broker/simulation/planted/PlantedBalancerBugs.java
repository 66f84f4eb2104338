package dev.odradek.broker.simulation.planted;

import static dev.odradek.sim.planted.CodeEdit.dropCall;
import static dev.odradek.sim.planted.CodeEdit.dropLoad;
import static dev.odradek.sim.planted.CodeEdit.replaceCall;
import static dev.odradek.sim.planted.PlantedBug.Tier.BUILD;
import static dev.odradek.sim.planted.PlantedBug.Tier.LONG;
import static dev.odradek.sim.planted.PlantedBug.Tier.SEARCH;
import static dev.odradek.sim.planted.PlantedBug.bug;

import dev.odradek.broker.simulation.workload.balancer.DemotionChecks;
import dev.odradek.broker.simulation.workload.balancer.DiskChecks;
import dev.odradek.broker.simulation.workload.balancer.FenceChecks;
import dev.odradek.broker.simulation.workload.balancer.HealedBalance;
import dev.odradek.broker.simulation.workload.balancer.ImpairmentWorkload;
import dev.odradek.broker.simulation.workload.balancer.MoveChecks;
import dev.odradek.broker.simulation.workload.balancer.PaceCheck;
import dev.odradek.sim.planted.PlantedBug;
import java.util.List;

/// Bugs in the balancer, for `BalancerWorkload` and [ImpairmentWorkload].
final class PlantedBalancerBugs {
    // The rows of sim/faults.md.
    private static final int HARM = 56;
    private static final int DISOBEDIENCE = 57;
    private static final int FALSE_ALARMS = 58;
    private static final int NO_END = 59;

    private static final String REPLACEMENTS = "broker.simulation.planted.PlantedBalancer#";

    static final List<PlantedBug> ALL =
            List.of(
                    bug(HARM, "OLD_REPLICA_DROPPED_AT_ONCE")
                            .describedAs(
                                    "a move removes the old replica before the new one is in sync")
                            .plantedBy(
                                    replaceCall(
                                            "controller.balance.MoveStarter",
                                            "start",
                                            "redirect",
                                            REPLACEMENTS + "replaceAtOnce"))
                            .foundBy(MoveChecks.MOVES_KEEP_COPIES, 4, LONG),
                    bug(HARM, "RACKS_IGNORED")
                            .describedAs(
                                    "a replica moves out of the only broker that keeps its partition in a rack")
                            .plantedBy(
                                    dropCall(
                                            "balance.planner.MoveRules", "keepsRacks", "losesRack"))
                            .foundBy(MoveChecks.MOVES_KEEP_RACKS, 34, LONG),
                    bug(HARM, "DISK_BOUND_IGNORED")
                            .describedAs(
                                    "Cruise Control #1590: the planner fills directories up to their capacity")
                            .plantedBy(
                                    replaceCall(
                                            "balance.planner.ProjectedBroker",
                                            "<init>",
                                            "diskPercent",
                                            REPLACEMENTS + "wholeDisk"))
                            .foundBy(DiskChecks.MOVES_FIT_DISKS, 2, LONG),
                    bug(HARM, "SLOTS_NOT_TAKEN")
                            .describedAs("a broker takes part in any number of moves at a time")
                            .plantedBy(dropCall("balance.planner.MoveSlots", "take", "merge"))
                            .foundBy(PaceCheck.MOVES_ARE_PACED, 22, LONG),
                    bug(DISOBEDIENCE, "ADVICE_CARRIED_OUT")
                            .describedAs(
                                    "Redpanda #26282: the controller starts the moves that it should only advise")
                            .plantedBy(
                                    replaceCall(
                                            "controller.balance.BalancerLoop",
                                            "plan",
                                            "acts",
                                            REPLACEMENTS + "actsUnlessOff"),
                                    replaceCall(
                                            "controller.balance.MoveStarter",
                                            "start",
                                            "acts",
                                            REPLACEMENTS + "actsUnlessOff"))
                            .foundBy(MoveChecks.OFF_MEANS_OFF, 3, LONG),
                    bug(DISOBEDIENCE, "HEAL_EVENS_OUT")
                            .describedAs("mode heal pursues all goals")
                            .plantedBy(
                                    replaceCall(
                                            "balance.planner.Planner",
                                            "plan",
                                            "isPlannedIn",
                                            REPLACEMENTS + "plansEverything"))
                            .foundBy(MoveChecks.OFF_MEANS_OFF, 10, LONG),
                    bug(DISOBEDIENCE, "EXCLUSION_IGNORED")
                            .describedAs("excluded topics move like all others")
                            .plantedBy(dropCall("balance.planner.MoveRules", "check", "isExcluded"))
                            .foundBy(MoveChecks.OPERATOR_WINS, 19, LONG),
                    bug(DISOBEDIENCE, "NEW_TOPIC_ON_DRAINED_BROKER")
                            .describedAs(
                                    "Strimzi #13063: the placement of new topics ignores the drain list")
                            .plantedBy(
                                    dropCall(
                                            "controller.balance.BalanceControl",
                                            "avoidedBrokers",
                                            "forEach"))
                            .foundBy(MoveChecks.OPERATOR_WINS, 60, LONG),
                    bug(FALSE_ALARMS, "FENCE_TIMER_SURVIVES_RETURN")
                            .describedAs(
                                    "the outages of a broker that has returned count towards dead.ms")
                            .plantedBy(
                                    dropCall(
                                            "controller.balance.FencedTimes",
                                            "forgetUnfenced",
                                            "removeIf"))
                            .foundBy(MoveChecks.NO_EARLY_REBUILD, 4, LONG),
                    bug(FALSE_ALARMS, "EARLY_FENCES_UNBRAKED")
                            .describedAs("several brokers are fenced early within 30 seconds")
                            .plantedBy(
                                    dropCall(
                                            "controller.balance.fence.EarlyFenceControl",
                                            "obstacle",
                                            "isBraking"))
                            .foundBy(FenceChecks.ONE_EARLY_FENCE, 15, LONG),
                    bug(FALSE_ALARMS, "REPORT_ALONE_FENCES")
                            .describedAs(
                                    "the report of a partner fences a broker that the controller has heard from")
                            .plantedBy(
                                    dropCall(
                                            "controller.balance.fence.EarlyFenceControl",
                                            "check",
                                            "allowanceMs"))
                            .foundBy(FenceChecks.ONE_EARLY_FENCE, 13, LONG),
                    bug(NO_END, "FULL_DIRECTORY_NOT_REPORTED")
                            .describedAs("a directory that cannot be relieved has no obstacle")
                            .plantedBy(
                                    dropCall("balance.planner.DiskGoal$Relief", "plan", "report"))
                            .foundBy(HealedBalance.HEALED_OR_EXPLAINED, 2, LONG));

    /// For a scripted drain, because the replicas of most random runs fit in a few fetches.
    static final List<PlantedBug> IN_DRAIN =
            List.of(
                    bug(HARM, "COPIES_NOT_COUNTED")
                            .describedAs("copied bytes are not charged to the rate limit")
                            .plantedBy(dropCall("broker.partition.CopyBudget", "onCopied", "count"))
                            .foundBy(PaceCheck.MOVES_ARE_PACED, 1, BUILD));

    static final List<PlantedBug> IN_CALM_CLUSTERS =
            List.of(
                    bug(HARM, "FIGURES_NOT_AWAITED")
                            .describedAs(
                                    "a broker that has just started receives replicas before it has reported its disks")
                            .plantedBy(
                                    dropLoad(
                                            "balance.planner.ProjectedBroker",
                                            "mayCopy",
                                            "isAwaited"))
                            .foundBy(DiskChecks.MOVES_FIT_DISKS, 417, SEARCH),
                    bug(DISOBEDIENCE, "ADVICE_FENCES_EARLY")
                            .describedAs("brokers are fenced early in mode advise")
                            .plantedBy(
                                    replaceCall(
                                            "metadata.BalancerSettings",
                                            "fencesEarly",
                                            "acts",
                                            REPLACEMENTS + "actsUnlessOff"))
                            .foundBy(MoveChecks.OFF_MEANS_OFF, 162, SEARCH),
                    bug(DISOBEDIENCE, "REASSIGNMENT_OVERWRITTEN")
                            .describedAs("the planner moves a partition that is being reassigned")
                            .plantedBy(
                                    dropCall("balance.planner.MoveRules", "check", "isReassigning"))
                            .foundBy(MoveChecks.OPERATOR_WINS, 332, SEARCH),
                    bug(FALSE_ALARMS, "MASS_FAILURE_REBUILT")
                            .describedAs(
                                    "the replicas of a whole rack or of many brokers are rebuilt without the operator")
                            .plantedBy(dropCall("balance.planner.Outages", "<init>", "brake"))
                            .foundBy(MoveChecks.NO_EARLY_REBUILD, 179, LONG),
                    bug(NO_END, "DEMOTION_UNDONE")
                            .describedAs(
                                    "auto.leader.rebalance.enable returns leaderships to a slow broker")
                            .plantedBy(
                                    replaceCall(
                                            "controller.partition.PartitionControl",
                                            "balance",
                                            "ratings",
                                            REPLACEMENTS + "allHealthy"))
                            .foundBy(DemotionChecks.SLOW_BROKER_LEADS_NOTHING, 50, LONG),
                    bug(NO_END, "SLOW_BROKER_KEPT")
                            .describedAs("a slow broker is recognized, but keeps its leaderships")
                            .plantedBy(
                                    dropCall(
                                            "controller.balance.slow.SlowBrokers",
                                            "check",
                                            "chooseDemoted"))
                            .foundBy(DemotionChecks.SLOW_BROKER_LEADS_NOTHING, 50, LONG));

    static final List<PlantedBug> WITH_TWO_LOG_DIRS =
            List.of(
                    bug(NO_END, "FAILED_DIRECTORY_NOT_REBUILT")
                            .describedAs(
                                    "the replicas of a failed log directory are neither rebuilt nor reported")
                            .plantedBy(
                                    dropCall(
                                            "balance.planner.RebuildGoal",
                                            "isLost",
                                            "isInOfflineDirectory"))
                            .foundBy(HealedBalance.HEALED_OR_EXPLAINED, 135, LONG));

    static final List<PlantedBug> UNDER_IMPAIRMENTS =
            List.of(
                    bug(NO_END, "PROGRESS_NOT_WATCHED")
                            .describedAs("a move that copies nothing is not reported")
                            .plantedBy(
                                    dropCall(
                                            "controller.balance.MoveProgress",
                                            "judge",
                                            "measuredMs"))
                            .foundBy(ImpairmentWorkload.STUCK_MOVES_REPORTED, 1, LONG),
                    bug(NO_END, "STUCK_MOVE_KEPT")
                            .describedAs("a stuck move keeps its partition from being rebuilt")
                            .plantedBy(
                                    dropCall(
                                            "balance.planner.RebuildGoal",
                                            "objection",
                                            "holdsUpRebuild"))
                            .foundBy(ImpairmentWorkload.REBUILDS_NOT_BLOCKED, 1, LONG),
                    bug(NO_END, "LONE_LEADER_KEPT")
                            .describedAs("an unreachable leader stays once it has shrunk its ISR")
                            .plantedBy(
                                    dropCall(
                                            "controller.balance.slow.LeaderHandover",
                                            "takeAway",
                                            "isUnreachable"))
                            .foundBy(ImpairmentWorkload.UNREACHABLE_LEADER_REPLACED, 9, LONG),
                    bug(HARM, "LISTENERS_IGNORED")
                            .describedAs("a broker without a client listener gets leaderships")
                            .plantedBy(
                                    dropCall("controller.decision.MissingListeners", "of", "put"))
                            .foundBy(ImpairmentWorkload.LEADERS_HAVE_LISTENERS, 5, LONG),
                    bug(HARM, "FEWEST_FULL_BROKERS_USED")
                            .describedAs("a new topic lands on as few full brokers as possible")
                            .plantedBy(dropCall("controller.topic.Candidates", "<init>", "addFull"))
                            .foundBy(ImpairmentWorkload.NEW_TOPICS_SPREAD, 10, LONG),
                    bug(NO_END, "REPLACED_LOGS_KEPT")
                            .describedAs(
                                    "a broker that returns after a rebuild never frees its disk")
                            .plantedBy(
                                    dropCall(
                                            "broker.replica.local.ReplacedLogs",
                                            "decide",
                                            "delete"))
                            .foundBy(ImpairmentWorkload.REPLACED_LOGS_DELETED, 2, LONG),
                    bug(HARM, "STRAY_DELETED_UNCONFIRMED")
                            .describedAs(
                                    "a stray log is deleted although the leader lacks its records")
                            .plantedBy(
                                    replaceCall(
                                            "broker.replica.local.ReplacedLogs",
                                            "decide",
                                            "sharedEnd",
                                            REPLACEMENTS + "wholeLog"))
                            .foundBy(ImpairmentWorkload.ONLY_COPY_SURVIVES, 3, LONG),
                    bug(HARM, "COPY_COUNTS_FOR_MIN_ISR")
                            .describedAs(
                                    "a partition with one replica rejects acks=all while it moves")
                            .plantedBy(
                                    replaceCall(
                                            "metadata.PartitionRegistration",
                                            "establishedReplicas",
                                            "replicationFactor",
                                            REPLACEMENTS + "countAllReplicas"))
                            .foundBy(ImpairmentWorkload.MOVES_KEEP_WRITES, 6, LONG));

    private PlantedBalancerBugs() {}
}
