package dev.odradek.broker.simulation.planted;

import static dev.odradek.sim.planted.CodeEdit.dropCall;
import static dev.odradek.sim.planted.PlantedBug.Tier.BUILD;
import static dev.odradek.sim.planted.PlantedBug.bug;

import dev.odradek.broker.simulation.scripted.HangingScheduleTest;
import dev.odradek.broker.simulation.scripted.LostMajorityScheduleTest;
import dev.odradek.broker.simulation.scripted.MoveScheduleTest;
import dev.odradek.broker.simulation.scripted.RestartScheduleTest;
import dev.odradek.broker.simulation.scripted.RestartWorld;
import dev.odradek.sim.planted.PlantedBug;
import dev.odradek.sim.planted.PlantedBugSuite;
import dev.odradek.sim.planted.Simulation;
import java.util.List;

/// Tests that the random restarts find the planted bugs.
class PlantedRestartBugsTest extends PlantedBugSuite {
    private static final int SEEDS_MAX = 100;

    /// The row of sim/faults.md.
    private static final int FAULT = 8;

    private static final List<PlantedBug> BUGS =
            List.of(
                    bug(FAULT, "LOGS_NOT_COMPARED")
                            .describedAs(
                                    "the last leader is elected although another replica has more records")
                            .plantedBy(
                                    dropCall(
                                            "controller.recovery.LogComparison",
                                            "best",
                                            "isAheadOf"))
                            .foundBy(RestartWorld.ACKNOWLEDGED_RECORDS_SURVIVE, 2, BUILD),
                    bug(FAULT, "LOG_ENDS_REPORTED_ONCE")
                            .describedAs(
                                    "a new controller does not get the reports that its predecessor had")
                            .plantedBy(
                                    dropCall(
                                            "broker.replica.local.LogEndReporter",
                                            "confirm",
                                            "putAll"))
                            .foundBy(RestartWorld.PARTITION_RECOVERS, 13, BUILD));

    private static final List<PlantedBug> IN_MOVES =
            List.of(
                    bug(17, "OLD_REPLICA_DELETED_BEFORE_THE_FLUSH")
                            .describedAs(
                                    "a power cut after a move loses records that were flushed long before")
                            .plantedBy(
                                    dropCall(
                                            "broker.replica.FollowedPartition",
                                            "mustFlushCopy",
                                            "isAwaitedByReassignment"))
                            .foundBy(RestartWorld.ACKNOWLEDGED_RECORDS_SURVIVE, 3, BUILD));

    private static final List<PlantedBug> IN_TRANSACTIONS =
            List.of(
                    bug(33, "FORGOTTEN_TRANSACTION_STAYS_OPEN")
                            .describedAs("KIP-664: a power cut leaves a transaction open for good")
                            .plantedBy(
                                    dropCall(
                                            "broker.coordinator.hanging.Resolution",
                                            "abortForgotten",
                                            "end"))
                            .foundBy(HangingScheduleTest.FORGOTTEN_END, 1, BUILD),
                    bug(33, "FORGOTTEN_COMMIT_ABORTED")
                            .describedAs(
                                    "a transaction is aborted although another partition has its commit")
                            .plantedBy(
                                    dropCall(
                                            "broker.coordinator.hanging.Resolution",
                                            "judge",
                                            "byMarkers"))
                            .foundBy(HangingScheduleTest.NO_COMMIT_ABORTED, 1, BUILD),
                    bug(27, "NEXT_TRANSACTION_JOINS_THE_OPEN_ONE")
                            .describedAs(
                                    "after a power cut, a leader adds a later epoch to an open transaction")
                            .plantedBy(PlantedTransactionBugs.NO_WRITE_WAITS)
                            .foundBy(HangingScheduleTest.ONLY_REQUESTED_COMMITS, 7, BUILD),
                    bug(27, "MARKER_OVERRULES_A_LOST_COMMIT")
                            .describedAs(
                                    "a coordinator that has lost its decision aborts half of a commit")
                            .plantedBy(
                                    dropCall(
                                            "broker.coordinator.hanging.TransactionHolds",
                                            "admit",
                                            "isSuspect"))
                            .foundBy(HangingScheduleTest.NO_COMMIT_ABORTED, 1, BUILD));

    private static final List<PlantedBug> IN_RECOVERIES =
            List.of(
                    bug(148, "RECOVERY_REUSES_LEADER_EPOCHS")
                            .describedAs(
                                    "clients that have seen a later epoch ignore the recovered leader")
                            .plantedBy(
                                    dropCall("broker.recover.BrokerRemoval", "skipEpochs", "add"))
                            .foundBy(LostMajorityScheduleTest.REUSES_NO_EPOCH, 104, BUILD),
                    bug(148, "BROKER_KEEPS_A_LATER_SNAPSHOT")
                            .describedAs(
                                    "a broker with newer metadata than the recovered quorum skips the recovery's records")
                            .plantedBy(
                                    dropCall(
                                            "raft.driver.QuorumLoop",
                                            "perform",
                                            "checkLeaderContinuesAt"))
                            .foundBy(LostMajorityScheduleTest.ENDS_WITH_LEADERS, 36, BUILD));

    @Override
    protected List<Simulation> simulations() {
        return List.of(
                new Simulation(RestartScheduleTest::run, SEEDS_MAX, BUGS),
                new Simulation(MoveScheduleTest::run, SEEDS_MAX, IN_MOVES),
                new Simulation(HangingScheduleTest::run, SEEDS_MAX, IN_TRANSACTIONS),
                new Simulation(LostMajorityScheduleTest::run, SEEDS_MAX, IN_RECOVERIES));
    }
}
