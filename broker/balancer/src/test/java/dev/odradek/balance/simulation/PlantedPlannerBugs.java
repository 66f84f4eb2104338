package dev.odradek.balance.simulation;

import static dev.odradek.balance.simulation.PlannerInvariant.BALANCER_RESTS;
import static dev.odradek.balance.simulation.PlannerInvariant.HEALED_OR_EXPLAINED;
import static dev.odradek.balance.simulation.PlannerInvariant.MOVES_ARE_PACED;
import static dev.odradek.balance.simulation.PlannerInvariant.MOVES_FIT_DISKS;
import static dev.odradek.balance.simulation.PlannerInvariant.MOVES_KEEP_COPIES;
import static dev.odradek.balance.simulation.PlannerInvariant.MOVES_KEEP_RACKS;
import static dev.odradek.balance.simulation.PlannerInvariant.NO_EARLY_REBUILD;
import static dev.odradek.balance.simulation.PlannerInvariant.OPERATOR_WINS;
import static dev.odradek.balance.simulation.PlannerInvariant.TARGETS_ARE_HEALTHY;
import static dev.odradek.sim.planted.CodeEdit.dropCall;
import static dev.odradek.sim.planted.CodeEdit.dropLoad;
import static dev.odradek.sim.planted.PlantedBug.Tier.BUILD;
import static dev.odradek.sim.planted.PlantedBug.Tier.LONG;
import static dev.odradek.sim.planted.PlantedBug.bug;

import dev.odradek.sim.planted.PlantedBug;
import java.util.List;

/// Planted bugs in the planner, for [PlannerSchedule].
final class PlantedPlannerBugs {
    static final List<PlantedBug> ALL =
            List.of(
                    bug(56, "RACK_GIVEN_UP")
                            .describedAs("Redpanda issue 15270: a move ignores racks")
                            .plantedBy(
                                    dropCall(
                                            "balance.planner.MoveRules", "keepsRacks", "losesRack"))
                            .foundBy(MOVES_KEEP_RACKS, 2, BUILD),
                    bug(56, "REPLICA_LISTED_TWICE")
                            .describedAs("a replica moves to a broker that already has one")
                            .plantedBy(dropCall("balance.planner.MoveRules", "check", "hosts"))
                            .foundBy(MOVES_KEEP_COPIES, 3, LONG),
                    bug(56, "ARRIVALS_NOT_COUNTED")
                            .describedAs(
                                    "Redpanda issue 29241: replicas that the figures do not show yet take no space")
                            .plantedBy(dropCall("balance.planner.Figures", "account", "expectRest"))
                            .foundBy(MOVES_FIT_DISKS, 8, LONG),
                    bug(56, "RUNNING_MOVES_NOT_COUNTED")
                            .describedAs("each plan starts four more moves per broker")
                            .plantedBy(dropCall("balance.planner.MoveSlots", "occupy", "forEach"))
                            .foundBy(MOVES_ARE_PACED, 2, BUILD),
                    bug(56, "HOURLY_LIMIT_IGNORED")
                            .describedAs("a partition is balanced again at once")
                            .plantedBy(dropCall("balance.planner.MoveRules", "isResting", "get"))
                            .foundBy(MOVES_ARE_PACED, 2, LONG),
                    bug(56, "BALANCES_DURING_RESTART")
                            .describedAs("balancing continues while a broker is briefly away")
                            .plantedBy(dropCall("balance.planner.Hysteresis", "pursue", "pause"))
                            .foundBy(MOVES_ARE_PACED, 8, LONG),
                    bug(57, "RUNNING_MOVE_REPLACED")
                            .describedAs("a goal replaces the target of a running reassignment")
                            .plantedBy(
                                    dropCall("balance.planner.MoveRules", "check", "isReassigning"))
                            .foundBy(OPERATOR_WINS, 38, LONG),
                    bug(58, "FENCED_TAKEN_FOR_DEAD")
                            .describedAs(
                                    "Redpanda issue 5894: a broker is rebuilt as soon as it is fenced")
                            .plantedBy(
                                    dropCall("balance.planner.Outages", "judgeGone", "remainingMs"))
                            .foundBy(NO_EARLY_REBUILD, 8, LONG),
                    bug(58, "MASS_FAILURE_REBUILT")
                            .describedAs("a lost rack, or over a third of the brokers, is rebuilt")
                            .plantedBy(dropCall("balance.planner.Outages", "<init>", "brake"))
                            .foundBy(NO_EARLY_REBUILD, 2, LONG),
                    bug(56, "SLOW_BROKER_FILLED")
                            .describedAs("AutoMQ issue 1120: a slow broker attracts partitions")
                            .plantedBy(
                                    dropLoad(
                                            "balance.planner.ProjectedBroker",
                                            "isHealthy",
                                            "isSlow"))
                            .foundBy(TARGETS_ARE_HEALTHY, 9, LONG),
                    bug(59, "LEADER_ORDER_UNCHANGED")
                            .describedAs(
                                    "a leader change has no effect, and is planned again every hour")
                            .plantedBy(dropCall("balance.planner.Projection", "prefer", "rotate"))
                            .foundBy(BALANCER_RESTS, 2, LONG),
                    bug(59, "FAILED_DIRECTORY_IGNORED")
                            .describedAs("the replicas of a failed log directory are not rebuilt")
                            .plantedBy(
                                    dropCall(
                                            "balance.planner.RebuildGoal",
                                            "isLost",
                                            "isInOfflineDirectory"))
                            .foundBy(HEALED_OR_EXPLAINED, 7, LONG),
                    bug(59, "OBSTACLE_NOT_REPORTED")
                            .describedAs(
                                    "a replica that cannot be rebuilt stays without an explanation")
                            .plantedBy(dropCall("balance.planner.Draft", "evacuate", "block"))
                            .foundBy(HEALED_OR_EXPLAINED, 7, LONG));

    private PlantedPlannerBugs() {}
}
