package dev.odradek.broker.simulation;

import dev.odradek.sim.CodeEdit;
import dev.odradek.sim.PlantedFault;
import java.util.List;

/// As [PlantedClusterFaults], for clusters whose clients consume in share groups.
final class PlantedShareFaults {
    private static final int SHARE_GROUPS = 46;
    private static final int LOST_POSITIONS = 47;
    private static final String DECISIONS = "groups.sharestate.ShareStateDecisions";
    private static final String KEEPING = "groups.share.StateKeeping";
    private static final String IN_FLIGHT = "broker.share.InFlightRecords";

    static final List<PlantedFault> ALL =
            List.of(
                    PlantedFault.of(
                            SHARE_GROUPS,
                            "GAPS_IN_THE_STATE_SKIPPED",
                            "KAFKA-18494: a new leader passes over records that the last one handed out and wrote nothing of",
                            CodeEdit.dropStore(IN_FLIGHT, "load", "unknownFrom")),
                    PlantedFault.of(
                            SHARE_GROUPS,
                            "HANDED_OUT_WHILE_IT_IS_WRITTEN",
                            "KAFKA-18084: released records are handed out before the release is kept",
                            CodeEdit.dropLoad("broker.share.Stretch", "isAvailable", "change")),
                    PlantedFault.of(
                            SHARE_GROUPS,
                            "HELD_WITHOUT_A_TIME_LIMIT",
                            "KAFKA-18084: nobody takes back what a member has and says nothing of",
                            CodeEdit.dropCall(
                                    "broker.share.SharePartition", "acquire", "expireAt")),
                    PlantedFault.of(
                            SHARE_GROUPS,
                            "READERS_EPOCH_FORGOTTEN",
                            "KAFKA-17796: share coordinators do not keep the epoch of a leader that reads",
                            CodeEdit.dropCall(DECISIONS, "read", "isNewLeader")),
                    PlantedFault.of(
                            SHARE_GROUPS,
                            "DELIVERIES_NOT_COUNTED",
                            "KAFKA-19972: deliveries do not count, and a record that ends its consumers comes for ever",
                            CodeEdit.dropStore(
                                    IN_FLIGHT + "$Acquisition", "give", "deliveryCount")),
                    PlantedFault.of(
                            LOST_POSITIONS,
                            "ADDED_PARTITION_STARTS_AT_THE_END",
                            "KAFKA-20742: a group skips the records that an added partition gets before the first fetch",
                            CodeEdit.dropCall(KEEPING, "begin", "isAdded")),
                    PlantedFault.of(
                            LOST_POSITIONS,
                            "DELETED_RECORDS_AWAITED",
                            "Kafka 4.3: a new leader keeps reading before the log start offset",
                            CodeEdit.dropCall(IN_FLIGHT, "onLogStart", "skipUnknown")),
                    PlantedFault.of(
                            LOST_POSITIONS,
                            "LATE_WRITE_LOWERS_THE_START",
                            "Kafka 4.3: a late write lowers the start offset",
                            CodeEdit.dropCall(DECISIONS, "write", "keepPosition")),
                    PlantedFault.of(
                            LOST_POSITIONS,
                            "LATE_RESET_APPLIED",
                            "Kafka 4.3: a duplicate initialization discards settled records",
                            CodeEdit.dropCall(DECISIONS, "initialize", "isDuplicate")),
                    PlantedFault.of(
                            LOST_POSITIONS,
                            "FENCED_BY_A_DELETED_GROUP",
                            "Kafka 4.3: the state epoch of a deleted group fences the next group of that name",
                            CodeEdit.dropCall(KEEPING, "send", "isFenced")),
                    PlantedFault.of(
                            LOST_POSITIONS,
                            "DELETED_STATE_NOT_RESTORED",
                            "a late deletion leaves an assigned partition without state",
                            CodeEdit.dropCall(
                                    "groups.share.ShareGroupHeartbeat", "report", "audit")));

    private PlantedShareFaults() {}
}
