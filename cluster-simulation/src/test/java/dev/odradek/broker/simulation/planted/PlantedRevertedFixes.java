package dev.odradek.broker.simulation.planted;

import static dev.odradek.sim.planted.CodeEdit.dropCall;
import static dev.odradek.sim.planted.PlantedBug.Tier.LONG;
import static dev.odradek.sim.planted.PlantedBug.Tier.SEARCH;
import static dev.odradek.sim.planted.PlantedBug.bug;

import dev.odradek.broker.replica.PlantedDivergenceBugs;
import dev.odradek.broker.simulation.client.PartitionReader;
import dev.odradek.broker.simulation.invariant.History;
import dev.odradek.broker.simulation.invariant.ReplicationLedger;
import dev.odradek.broker.simulation.invariant.TransactionEpochs;
import dev.odradek.sim.planted.PlantedBug;
import java.util.List;

/// Ways to lose or change acknowledged records that a release of Odradek had. Each also has a
/// schedule that was written for it. Here, the default sweep must find them without such help, so
/// the cost of the search measures that sweep.
final class PlantedRevertedFixes {
    static final List<PlantedBug> ALL =
            List.of(
                    bug(27, "NEXT_TRANSACTION_JOINS_THE_OPEN_ONE_IN_CLUSTER")
                            .describedAs(
                                    "after a power cut, a leader adds a later epoch to an open transaction")
                            .plantedBy(PlantedTransactionBugs.NO_WRITE_WAITS)
                            .foundBy(TransactionEpochs.ONE_EPOCH, 500017, SEARCH),
                    bug(25, "OUTDATED_EPOCH_FILE_TRUSTED_IN_CLUSTER")
                            .describedAs(
                                    "recovery believes an outdated epoch checkpoint, and followers obey it")
                            .plantedBy(
                                    dropCall(
                                            "log.recover.RecoveredEpochs",
                                            "finish",
                                            "correctIfOutdated"),
                                    PlantedDivergenceBugs.COMPARES_NO_BATCH,
                                    PlantedDivergenceBugs.OBEYS_AGAIN,
                                    PlantedDivergenceBugs.KEEPS_NO_COPY)
                            .foundBy(ReplicationLedger.COMMITTED_EPOCHS_AGREE, 700200, SEARCH),
                    bug(26, "LOST_SEGMENT_SKIPPED_IN_CLUSTER")
                            .describedAs(
                                    "a segment that is lost with its indexes is skipped after a crash")
                            .plantedBy(
                                    dropCall(
                                            "log.recover.LostRecords", "readInventory", "contains"))
                            .foundBy(PartitionReader.NO_OFFSET_SKIPPED, 700059, SEARCH),
                    bug(8, "NEW_EPOCH_ENDS_HOLD_IN_CLUSTER")
                            .describedAs(
                                    "a reassignment during a controlled shutdown cancels the handover")
                            .plantedBy(
                                    PlantedHandoverBugsTest.FORGETS_HOLD,
                                    PlantedHandoverBugsTest.BEGINS_WITHOUT_HOLD)
                            .foundBy(History.ACKNOWLEDGED_KEPT, 700360, SEARCH),
                    bug(60, "EPOCHS_COMPARED_WITHIN_ONE_RESPONSE_IN_CLUSTER")
                            .describedAs(
                                    "a follower appends a batch of an older epoch that has replaced one in flight")
                            .plantedBy(
                                    PlantedDivergenceBugs.ACCEPTS_ASCENDING_EPOCHS,
                                    PlantedDivergenceBugs.FORGETS_LAST_EPOCH,
                                    PlantedDivergenceBugs.OVERWRITES_SHARED_PAGES)
                            .foundBy(History.OFFSETS_AGREE, 700118, LONG));

    private PlantedRevertedFixes() {}
}
