package dev.odradek.broker.simulation.planted;

import static dev.odradek.sim.planted.CodeEdit.dropCall;
import static dev.odradek.sim.planted.CodeEdit.dropLoad;
import static dev.odradek.sim.planted.CodeEdit.dropStore;
import static dev.odradek.sim.planted.CodeEdit.replaceCall;
import static dev.odradek.sim.planted.PlantedBug.Tier.LONG;
import static dev.odradek.sim.planted.PlantedBug.Tier.SEARCH;
import static dev.odradek.sim.planted.PlantedBug.bug;

import dev.odradek.broker.share.DeadLetterHistory;
import dev.odradek.broker.share.ShareHistory.ShareInvariant;
import dev.odradek.broker.simulation.invariant.DeletedPrefix;
import dev.odradek.broker.simulation.workload.group.ShareGroupLifecycle;
import dev.odradek.broker.simulation.workload.group.SharePartitionWork;
import dev.odradek.sim.planted.PlantedBug;
import java.util.List;

/// Bugs in share groups, for simulated clusters with share consumers.
final class PlantedShareBugs {
    private static final int SHARE_GROUPS = 46;
    private static final int LOST_POSITIONS = 47;
    private static final String STATE_HANDLERS = "groups.sharestate.ShareStateHandlers";
    private static final String LIFECYCLE = "groups.share.ShareStateLifecycle";
    private static final String IN_FLIGHT = "broker.share.InFlightRecords";

    static final List<PlantedBug> IN_SHORT_RUNS =
            List.of(
                    bug(SHARE_GROUPS, "HELD_WITHOUT_A_TIME_LIMIT")
                            .describedAs("KAFKA-18084: acquisition locks never expire")
                            .plantedBy(
                                    dropCall("broker.share.SharePartition", "acquire", "expireAt"))
                            .foundBy(ShareInvariant.NOTHING_SKIPPED, LONG),
                    bug(SHARE_GROUPS, "DELIVERIES_NOT_COUNTED")
                            .describedAs(
                                    "KAFKA-19972: deliveries are not counted, so a poison record never expires")
                            .plantedBy(
                                    dropStore("broker.share.Acquisition", "lock", "deliveryCount"))
                            .foundBy(ShareInvariant.DELIVERY_LIMIT, LONG),
                    bug(SHARE_GROUPS, "ARCHIVED_WITHOUT_DEAD_LETTER")
                            .describedAs(
                                    "a rejected record is archived without a dead-letter record")
                            .plantedBy(
                                    dropCall(
                                            "broker.share.Settlement",
                                            "giveUp",
                                            "usesDeadLetterTopic"))
                            .foundBy(DeadLetterHistory.AT_LEAST_ONCE, LONG),
                    bug(LOST_POSITIONS, "NEEDED_STATE_PRUNED")
                            .describedAs(
                                    "a coordinator prunes its log up to the newest snapshot of any share-partition")
                            .plantedBy(
                                    replaceCall(
                                            "groups.sharestate.ShareCoordinatorShard",
                                            "neededFrom",
                                            "min",
                                            "broker.simulation.planted.PlantedLosses#max"))
                            .foundBy(DeletedPrefix.LOG_START_JUSTIFIED, LONG),
                    bug(LOST_POSITIONS, "LATE_RESET_APPLIED")
                            .describedAs(
                                    "Kafka 4.3: a duplicate initialization discards settled records")
                            .plantedBy(dropCall(STATE_HANDLERS, "initialize", "isDuplicate"))
                            .foundBy(SharePartitionWork.STATE_KEPT, LONG),
                    bug(LOST_POSITIONS, "DELETED_STATE_NOT_RESTORED")
                            .describedAs(
                                    "a late deletion leaves an assigned partition without state")
                            .plantedBy(
                                    dropCall(
                                            "groups.share.ShareGroupHeartbeat",
                                            "handleHeartbeat",
                                            "audit"))
                            .foundBy(ShareGroupLifecycle.RECREATED_GROUPS_SERVED, LONG));

    static final List<PlantedBug> IN_LONG_RUNS =
            List.of(
                    bug(SHARE_GROUPS, "GAPS_IN_THE_STATE_SKIPPED")
                            .describedAs(
                                    "KAFKA-18494: a new leader skips delivered records that have no persisted state")
                            .plantedBy(dropStore(IN_FLIGHT, "load", "unknownFrom"))
                            .foundBy(ShareInvariant.NOTHING_SKIPPED, 5, LONG),
                    bug(SHARE_GROUPS, "HANDED_OUT_WHILE_IT_IS_WRITTEN")
                            .describedAs(
                                    "KAFKA-18084: released records are delivered before the release is persisted")
                            .plantedBy(
                                    dropLoad("broker.share.RecordRange", "isAvailable", "change"))
                            .foundBy(ShareInvariant.ONE_HOLDER, 6, LONG),
                    bug(SHARE_GROUPS, "READERS_EPOCH_FORGOTTEN")
                            .describedAs(
                                    "KAFKA-17796: share coordinators do not keep the epoch of a leader that reads")
                            .plantedBy(dropCall(STATE_HANDLERS, "read", "isNewLeader"))
                            .foundBy(SharePartitionWork.LEADERS_FENCED, 1, LONG),
                    bug(LOST_POSITIONS, "ADDED_PARTITION_STARTS_AT_THE_END")
                            .describedAs(
                                    "KAFKA-20742: a group skips the records that an added partition gets before the first fetch")
                            .plantedBy(dropCall(LIFECYCLE, "initialize", "isAdded"))
                            .foundBy(ShareInvariant.NOTHING_SKIPPED, 2, LONG),
                    bug(LOST_POSITIONS, "DELETED_RECORDS_AWAITED")
                            .describedAs(
                                    "Kafka 4.3: a new leader keeps reading before the log start offset")
                            .plantedBy(dropCall(IN_FLIGHT, "onLogStart", "skipUnknownGaps"))
                            .foundBy(ShareInvariant.NOTHING_SKIPPED, 261, LONG),
                    bug(LOST_POSITIONS, "LATE_WRITE_LOWERS_THE_START")
                            .describedAs("Kafka 4.3: a late write lowers the start offset")
                            .plantedBy(dropCall(STATE_HANDLERS, "write", "keepPosition"))
                            .foundBy(SharePartitionWork.STATE_KEPT, 1, LONG),
                    bug(LOST_POSITIONS, "FENCED_BY_A_DELETED_GROUP")
                            .describedAs(
                                    "Kafka 4.3: the state epoch of a deleted group fences the next group of that name")
                            .plantedBy(dropCall(LIFECYCLE, "send", "isFenced"))
                            .foundBy(ShareGroupLifecycle.RECREATED_GROUPS_SERVED, 5, LONG));

    static final List<PlantedBug> AFTER_UNCLEAN_ELECTIONS =
            List.of(
                    bug(LOST_POSITIONS, "STATE_KEPT_FOR_REUSED_OFFSETS")
                            .describedAs(
                                    "After an unclean election, a group skips the new records at offsets that it had settled")
                            .plantedBy(dropCall(STATE_HANDLERS, "read", "find"))
                            .foundBy(ShareInvariant.NOTHING_SKIPPED, 2851, SEARCH));

    private PlantedShareBugs() {}
}
