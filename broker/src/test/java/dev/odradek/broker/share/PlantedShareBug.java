package dev.odradek.broker.share;

import dev.odradek.broker.share.ShareHistory.Law;
import dev.odradek.groups.sharestate.ShareStates;
import dev.odradek.sim.CodeEdit;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.WriteShareGroupStateRequest;
import dev.odradek.wire.message.WriteShareGroupStateResponse;
import java.util.function.Consumer;

/// Bugs that are planted into the byte code of share-partitions, each against one of the laws of
/// [ShareHistory]. What runs in production holds no switch for them.
enum PlantedShareBug {
    HANDED_OUT_WHILE_IT_IS_HELD(
            Law.ONE_HOLDER,
            CodeEdit.dropStore("broker.share.InFlightRecords$Acquisition", "give", "state")),
    ACCEPTED_WITHOUT_BEING_WRITTEN(
            Law.SETTLED_STAYS, CodeEdit.dropCall("broker.share.StateMessages", "write", "forEach")),
    DELIVERED_FOR_EVER(
            Law.DELIVERY_LIMIT,
            CodeEdit.dropStore(
                    "broker.share.InFlightRecords$Acquisition", "give", "deliveryCount")),
    RELEASED_AND_NOT_FOUND_AGAIN(
            Law.NOTHING_SKIPPED,
            CodeEdit.dropCall("broker.share.InFlightRecords", "complete", "noteAvailable")),
    LOCKS_THAT_NEVER_EXPIRE(
            Law.NOTHING_SKIPPED,
            CodeEdit.dropCall("broker.share.SharePartition", "acquire", "expireAt")),
    START_OFFSET_NOT_STORED(
            Law.NOTHING_SKIPPED,
            CodeEdit.replaceCall(
                    "broker.share.StateLoader",
                    "storeStart",
                    "write",
                    "broker.share.PlantedShareBug#skipWrite")),
    DELETED_RECORDS_AWAITED(
            Law.NOTHING_SKIPPED,
            CodeEdit.dropCall("broker.share.InFlightRecords", "onLogStart", "skipUnknown"));

    private final Law law;
    private final CodeEdit edit;

    PlantedShareBug(Law law, CodeEdit edit) {
        this.law = law;
        this.edit = edit;
    }

    /// Stands in for [ShareStates#write], and reports success without writing.
    static void skipWrite(
            ShareStates unused,
            WriteShareGroupStateRequest request,
            Consumer<WriteShareGroupStateResponse> then) {
        then.accept(Apis.WRITE_SHARE_GROUP_STATE.errorReply(request, (short) 0, ErrorCode.NONE));
    }

    /// What it breaks.
    Law law() {
        return law;
    }

    CodeEdit edit() {
        return edit;
    }
}
