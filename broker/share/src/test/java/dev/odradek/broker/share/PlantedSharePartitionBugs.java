package dev.odradek.broker.share;

import static dev.odradek.sim.planted.CodeEdit.dropCall;
import static dev.odradek.sim.planted.CodeEdit.dropStore;
import static dev.odradek.sim.planted.CodeEdit.replaceCall;
import static dev.odradek.sim.planted.PlantedBug.Tier.BUILD;
import static dev.odradek.sim.planted.PlantedBug.bug;

import dev.odradek.broker.share.ShareHistory.ShareInvariant;
import dev.odradek.groups.sharestate.ShareStates;
import dev.odradek.sim.planted.PlantedBug;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.WriteShareGroupStateRequest;
import dev.odradek.wire.message.WriteShareGroupStateResponse;
import java.util.List;
import java.util.function.Consumer;

/// Bugs in share partitions, for [ShareGroupSchedule].
final class PlantedSharePartitionBugs {
    static final List<PlantedBug> ALL =
            List.of(
                    bug(46, "HANDED_OUT_WHILE_IT_IS_HELD")
                            .describedAs("an acquired record stays available to other members")
                            .plantedBy(dropStore("broker.share.Acquisition", "lock", "state"))
                            .foundBy(ShareInvariant.ONE_HOLDER.toString(), 4, BUILD),
                    bug(46, "ACCEPTED_WITHOUT_BEING_WRITTEN")
                            .describedAs("acknowledgements are missing from the persisted state")
                            .plantedBy(dropCall("broker.share.StateMessages", "write", "forEach"))
                            .foundBy(ShareInvariant.SETTLED_STAYS.toString(), 1, BUILD),
                    bug(46, "DELIVERED_FOR_EVER")
                            .describedAs("KAFKA-19972: deliveries are not counted")
                            .plantedBy(
                                    dropStore("broker.share.Acquisition", "lock", "deliveryCount"))
                            .foundBy(ShareInvariant.DELIVERY_LIMIT.toString(), 1, BUILD),
                    bug(46, "RELEASED_AND_NOT_FOUND_AGAIN")
                            .describedAs("a released record is never delivered again")
                            .plantedBy(
                                    dropCall(
                                            "broker.share.Settlement",
                                            "complete",
                                            "trackAvailable"))
                            .foundBy(ShareInvariant.NOTHING_SKIPPED.toString(), 1, BUILD),
                    bug(46, "LOCKS_THAT_NEVER_EXPIRE")
                            .describedAs("KAFKA-18084: acquisition locks never expire")
                            .plantedBy(
                                    dropCall("broker.share.SharePartition", "acquire", "expireAt"))
                            .foundBy(ShareInvariant.NOTHING_SKIPPED.toString(), 14, BUILD),
                    bug(47, "START_OFFSET_NOT_STORED")
                            .describedAs(
                                    "the start offset is not persisted before the first delivery")
                            .plantedBy(
                                    replaceCall(
                                            "broker.share.StateLoader",
                                            "storeStart",
                                            "write",
                                            "broker.share.PlantedSharePartitionBugs#skipWrite"))
                            .foundBy(ShareInvariant.NOTHING_SKIPPED.toString(), 1, BUILD),
                    bug(47, "DELETED_RECORDS_AWAITED")
                            .describedAs(
                                    "Kafka 4.3: a new leader keeps reading before the log start offset")
                            .plantedBy(
                                    dropCall(
                                            "broker.share.InFlightRecords",
                                            "onLogStart",
                                            "skipUnknownGaps"))
                            .foundBy(ShareInvariant.NOTHING_SKIPPED.toString(), 15, BUILD));

    /// Replaces [ShareStates#write] and reports success without writing.
    static void skipWrite(
            ShareStates unused,
            WriteShareGroupStateRequest request,
            Consumer<WriteShareGroupStateResponse> then) {
        then.accept(Apis.WRITE_SHARE_GROUP_STATE.errorReply(request, (short) 0, ErrorCode.NONE));
    }

    private PlantedSharePartitionBugs() {}
}
