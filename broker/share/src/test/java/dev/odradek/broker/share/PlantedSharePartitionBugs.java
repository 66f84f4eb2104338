package dev.odradek.broker.share;

import static dev.odradek.sim.planted.CodeEdit.dropCall;
import static dev.odradek.sim.planted.CodeEdit.dropLoad;
import static dev.odradek.sim.planted.CodeEdit.dropStore;
import static dev.odradek.sim.planted.CodeEdit.replaceCall;
import static dev.odradek.sim.planted.PlantedBug.Tier.BUILD;
import static dev.odradek.sim.planted.PlantedBug.bug;

import dev.odradek.broker.config.ShareFetchConfig;
import dev.odradek.broker.share.ShareHistory.ShareInvariant;
import dev.odradek.broker.share.deadletter.DeadLetterChainSchedule;
import dev.odradek.broker.share.deadletter.DeadLetterRoute.Destination;
import dev.odradek.broker.share.deadletter.DeadLetterTopics;
import dev.odradek.groups.sharestate.ShareStates;
import dev.odradek.sim.planted.PlantedBug;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.WriteShareGroupStateRequest;
import dev.odradek.wire.message.WriteShareGroupStateResponse;
import io.netty.buffer.ByteBuf;
import java.util.List;
import java.util.function.Consumer;

/// Bugs in share partitions, for [ShareGroupSchedule] and [DeadLetterChainSchedule].
public final class PlantedSharePartitionBugs {
    private static final String FILLER = "broker.share.deadletter.DeadLetterBatch$Filler";

    static final List<PlantedBug> ALL =
            List.of(
                    bug(46, "HANDED_OUT_WHILE_IT_IS_HELD")
                            .describedAs("an acquired record stays available to other members")
                            .plantedBy(dropStore("broker.share.Acquisition", "lock", "state"))
                            .foundBy(ShareInvariant.ONE_HOLDER, 3, BUILD),
                    bug(46, "ACCEPTED_WITHOUT_BEING_WRITTEN")
                            .describedAs("acknowledgements are missing from the persisted state")
                            .plantedBy(dropCall("broker.share.StateMessages", "write", "forEach"))
                            .foundBy(ShareInvariant.SETTLED_STAYS, 2, BUILD),
                    bug(46, "DELIVERED_FOR_EVER")
                            .describedAs("KAFKA-19972: deliveries are not counted")
                            .plantedBy(
                                    dropStore("broker.share.Acquisition", "lock", "deliveryCount"))
                            .foundBy(ShareInvariant.DELIVERY_LIMIT, 1, BUILD),
                    bug(46, "RELEASED_AND_NOT_FOUND_AGAIN")
                            .describedAs("a released record is never delivered again")
                            .plantedBy(
                                    dropCall(
                                            "broker.share.Settlement",
                                            "complete",
                                            "trackAvailable"))
                            .foundBy(ShareInvariant.NOTHING_SKIPPED, 1, BUILD),
                    bug(46, "LOCKS_THAT_NEVER_EXPIRE")
                            .describedAs("KAFKA-18084: acquisition locks never expire")
                            .plantedBy(
                                    dropCall("broker.share.SharePartition", "acquire", "expireAt"))
                            .foundBy(ShareInvariant.NOTHING_SKIPPED, 1, BUILD),
                    bug(47, "START_OFFSET_NOT_STORED")
                            .describedAs(
                                    "the start offset is not persisted before the first delivery")
                            .plantedBy(
                                    replaceCall(
                                            "broker.share.StateLoader",
                                            "storeStart",
                                            "write",
                                            "broker.share.PlantedSharePartitionBugs#skipWrite"))
                            .foundBy(ShareInvariant.NOTHING_SKIPPED, 5, BUILD),
                    bug(47, "START_OFFSET_CHOSEN_LATE")
                            .describedAs(
                                    "records that are appended while the state loads are skipped")
                            .plantedBy(
                                    replaceCall(
                                            "broker.share.StateLoader",
                                            "onStartFound",
                                            "limit",
                                            "broker.share.PlantedSharePartitionBugs#noLimit"))
                            .foundBy(ShareInvariant.NOTHING_SKIPPED, 1, BUILD),
                    bug(47, "DELETED_RECORDS_AWAITED")
                            .describedAs(
                                    "Kafka 4.3: a new leader keeps reading before the log start offset")
                            .plantedBy(
                                    dropCall(
                                            "broker.share.InFlightRecords",
                                            "onLogStart",
                                            "skipUnknownGaps"))
                            .foundBy(ShareInvariant.NOTHING_SKIPPED, 5, BUILD),
                    bug(46, "ARCHIVED_AFTER_FAILED_PRODUCE")
                            .describedAs(
                                    "Kafka 4.4: a record is archived although its dead-letter record was not written")
                            .plantedBy(
                                    replaceCall(
                                            "broker.share.deadletter.DeadLetterJob",
                                            "buildAndSend",
                                            "produce",
                                            "broker.share.PlantedSharePartitionBugs#ignoreError"))
                            .foundBy(DeadLetterHistory.AT_LEAST_ONCE, 3, BUILD),
                    bug(46, "ARCHIVING_NOT_RESUMED")
                            .describedAs(
                                    "a new leader ignores the records that it loads as ARCHIVING")
                            .plantedBy(
                                    dropCall(
                                            "broker.share.Archiver",
                                            "onLoaded",
                                            "onArchivingStored"))
                            .foundBy(DeadLetterHistory.ARCHIVING_ENDS, 14, BUILD),
                    bug(46, "PRODUCED_BEFORE_ARCHIVING_IS_STORED")
                            .describedAs(
                                    "a dead-letter record is written while the rejection can still be rolled back")
                            .plantedBy(dropLoad("broker.share.Archival", "ready", "change"))
                            .foundBy(DeadLetterHistory.STORED_FIRST, 16, BUILD),
                    bug(46, "ACCEPTED_RECORD_DEAD_LETTERED")
                            .describedAs("an acceptance is handled as a rejection")
                            .plantedBy(
                                    replaceCall(
                                            "broker.share.Settlement",
                                            "acknowledge",
                                            "typeOf",
                                            "broker.share.PlantedSharePartitionBugs#rejectAccepted"))
                            .foundBy(DeadLetterHistory.NOT_ACCEPTED, 1, BUILD),
                    bug(46, "ARCHIVING_BELOW_VERSION_2")
                            .describedAs("ARCHIVING is written regardless of share.version")
                            .plantedBy(
                                    replaceCall(
                                            "broker.share.Settlement",
                                            "giveUp",
                                            "usesDeadLetterTopic",
                                            "broker.share.PlantedSharePartitionBugs#alwaysEnabled"))
                            .foundBy(DeadLetterHistory.VERSION_KEPT, 2, BUILD));

    static final List<PlantedBug> IN_CHAINS =
            List.of(
                    bug(46, "DEAD_LETTER_FOR_GAP")
                            .describedAs("compacted offsets and markers get dead-letter records")
                            .plantedBy(dropCall(FILLER, "add", "isGap"))
                            .foundBy(DeadLetterHistory.NO_GAP, 1, BUILD),
                    bug(46, "DEAD_LETTER_FOR_ITSELF")
                            .describedAs("a group writes to the dead-letter topic that it consumes")
                            .plantedBy(dropCall(FILLER, "isLoop", "equals"))
                            .foundBy(DeadLetterChainSchedule.NO_LOOP, 1, BUILD),
                    bug(46, "DEAD_LETTER_TRAIL_LOST")
                            .describedAs("records circle through three or more dead-letter topics")
                            .plantedBy(dropCall(FILLER, "append", "addTo"))
                            .foundBy(DeadLetterChainSchedule.NO_LOOP, 8, BUILD));

    /// Replaces [DeadLetterTopics#produce] and reports every result as a success.
    public static void ignoreError(
            DeadLetterTopics topics,
            Destination destination,
            ByteBuf batch,
            DeadLetterTopics.Callback callback) {
        topics.produce(destination, batch, (_, _) -> callback.onResult(ErrorCode.NONE, null));
    }

    /// Replaces [Acknowledgement#typeOf].
    static byte rejectAccepted(Acknowledgement acknowledgement, long offset) {
        byte type = acknowledgement.typeOf(offset);
        return type == Acknowledgement.ACCEPT ? Acknowledgement.REJECT : type;
    }

    /// Replaces [ShareFetchConfig#usesDeadLetterTopic].
    static boolean alwaysEnabled(ShareFetchConfig unused) {
        return true;
    }

    /// Replaces [FirstFetch#limit].
    static long noLimit(FirstFetch unused, long startOffset, long unusedLogStartOffset) {
        return startOffset;
    }

    /// Replaces [ShareStates#write] and reports success without writing.
    static void skipWrite(
            ShareStates unused,
            WriteShareGroupStateRequest request,
            Consumer<WriteShareGroupStateResponse> then) {
        then.accept(Apis.WRITE_SHARE_GROUP_STATE.errorReply(request, (short) 0, ErrorCode.NONE));
    }

    private PlantedSharePartitionBugs() {}
}
