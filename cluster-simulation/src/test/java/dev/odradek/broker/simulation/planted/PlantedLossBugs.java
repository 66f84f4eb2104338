package dev.odradek.broker.simulation.planted;

import static dev.odradek.sim.planted.CodeEdit.dropCall;
import static dev.odradek.sim.planted.CodeEdit.dropLoad;
import static dev.odradek.sim.planted.CodeEdit.replaceCall;
import static dev.odradek.sim.planted.PlantedBug.Tier.LONG;
import static dev.odradek.sim.planted.PlantedBug.Tier.SEARCH;
import static dev.odradek.sim.planted.PlantedBug.bug;

import dev.odradek.broker.replica.PlantedDivergenceBugs;
import dev.odradek.broker.simulation.client.PartitionReader;
import dev.odradek.broker.simulation.fault.MetadataLosses;
import dev.odradek.broker.simulation.invariant.DeletedPrefix;
import dev.odradek.broker.simulation.invariant.History;
import dev.odradek.broker.simulation.invariant.PartitionDurability;
import dev.odradek.broker.simulation.invariant.ReplicationLedger;
import dev.odradek.broker.simulation.workload.recovery.ScrubWorkload;
import dev.odradek.sim.planted.PlantedBug;
import java.util.List;

/// Bugs that lose or revive records. A release of Odradek had each of [#ALL].
final class PlantedLossBugs {
    static final List<PlantedBug> IN_REPAIRS =
            List.of(
                    bug(26, "SCRUB_FINDS_NOTHING")
                            .describedAs("damage stays until a client reads it")
                            .plantedBy(dropCall("log.SegmentCheck", "step", "record"))
                            .foundBy(ScrubWorkload.DAMAGE_IS_REPAIRED, LONG),
                    bug(26, "INTACT_INDEX_TAKEN_FOR_SHORTENED")
                            .describedAs("the scrub reports damage in intact logs")
                            .plantedBy(dropCall("log.SegmentCheck", "result", "sizeBytes"))
                            .foundBy(ScrubWorkload.NO_FALSE_DAMAGE, LONG));

    static final List<PlantedBug> UNDER_WRONG_EPOCHS =
            List.of(
                    bug(25, "WRONG_EPOCH_OBEYED_IN_CLUSTER")
                            .describedAs(
                                    "a follower truncates committed records without comparing them")
                            .plantedBy(PlantedDivergenceBugs.COMPARES_NO_BATCH)
                            .foundBy(ReplicationLedger.HIGH_WATERMARK_MONOTONE, LONG));

    static final List<PlantedBug> ALL =
            List.of(
                    bug(8, "SHORTENED_LOG_STAYS_ELIGIBLE")
                            .describedAs(
                                    "a broker whose log has lost records reports a clean shutdown")
                            .plantedBy(
                                    dropCall("log.node.StartupLosses", "onTruncated", "add"),
                                    dropCall("log.node.StartupLosses", "onLoaded", "add"),
                                    dropCall("log.node.StartupLosses", "finish", "addAll"))
                            .foundBy(PartitionDurability.DAMAGE_NEVER_SPREADS, 70, LONG),
                    bug(8, "LAST_LEADER_ELECTED_UNCOMPARED")
                            .describedAs(
                                    "the last leader is elected after a power loss, although the others have only crashed")
                            .plantedBy(
                                    replaceCall(
                                            "controller.decision.LeaderElection",
                                            "choose",
                                            "choose",
                                            "broker.simulation.planted.PlantedLosses#nominee"))
                            .foundBy(ReplicationLedger.LEADER_COMPLETENESS, 523, LONG),
                    bug(26, "DAMAGE_TAKEN_FOR_A_SEGMENT_END")
                            .describedAs("a read skips the rest of a damaged segment")
                            .plantedBy(
                                    dropCall(
                                            "log.segment.BatchFileScan",
                                            "checkIntact",
                                            "hasEndedEarly"),
                                    dropCall("log.LogReader", "tryRead", "hasIndexed"))
                            .foundBy(PartitionReader.NO_OFFSET_SKIPPED, 367, SEARCH),
                    bug(26, "METADATA_DAMAGE_TAKEN_FOR_A_TORN_WRITE")
                            .describedAs("one flipped bit erases all later metadata of a voter")
                            .plantedBy(
                                    dropCall("raft.store.MetadataLogCheck", "beforeCut", "onLoss"),
                                    dropCall("raft.store.MetadataLogCheck", "atEnd", "onLoss"))
                            .foundBy(MetadataLosses.DAMAGED_VOTER_STOPS, 1, LONG),
                    bug(17, "DELETION_ACKNOWLEDGED_BEFORE_CHECKPOINT")
                            .describedAs("a crash after DeleteRecords brings the records back")
                            .plantedBy(
                                    dropCall(
                                            "log.LogStartCheckpoint",
                                            "writeOffset",
                                            "writeLogStart"))
                            .foundBy(DeletedPrefix.DELETED_STAY_DELETED, 1, LONG),
                    bug(8, "LEADER_REPLACED_WITHOUT_HANDOVER")
                            .describedAs(
                                    "a planned leader change loses records that were acknowledged with acks=1")
                            .plantedBy(
                                    dropLoad("broker.partition.Handover", "isHolding", "isHolding"))
                            .foundBy(History.ACKNOWLEDGED_KEPT, 201, LONG));

    private PlantedLossBugs() {}
}
