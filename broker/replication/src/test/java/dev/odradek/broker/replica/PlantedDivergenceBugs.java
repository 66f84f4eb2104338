package dev.odradek.broker.replica;

import static dev.odradek.sim.planted.CodeEdit.dropCall;
import static dev.odradek.sim.planted.CodeEdit.replaceCall;
import static dev.odradek.sim.planted.PlantedBug.Tier.BUILD;
import static dev.odradek.sim.planted.PlantedBug.bug;

import dev.odradek.sim.planted.CodeEdit;
import dev.odradek.sim.planted.PlantedBug;
import java.util.List;

/// The bugs that [RewriteSchedule] and [WrongLeaderSchedule] must find.
public final class PlantedDivergenceBugs {
    private static final String PLANTED = "broker.replica.PlantedReplica#";
    private static final String GUARD = "broker.replica.TruncationGuard";
    public static final CodeEdit ACCEPTS_ASCENDING_EPOCHS =
            replaceCall(
                    "broker.replica.FetchedEpochs",
                    "acceptable",
                    "mayBegin",
                    PLANTED + "anyLaterEpoch");
    public static final CodeEdit FORGETS_LAST_EPOCH =
            replaceCall(
                    "broker.replica.FollowedPartition",
                    "appendTo",
                    "epochBefore",
                    PLANTED + "noLastEpoch");
    public static final CodeEdit OVERWRITES_SHARED_PAGES =
            dropCall("log.LogSlice", "onZeroCopy", "onZeroCopy");
    public static final CodeEdit COMPARES_NO_BATCH = dropCall(GUARD, "agreedUntil", "contains");
    public static final CodeEdit KEEPS_NO_COPY =
            replaceCall(GUARD, "truncate", "setAsideFrom", PLANTED + "truncateWithoutCopy");
    public static final CodeEdit OBEYS_AGAIN = dropCall(GUARD, "agreedUntil", "hasObeyed");

    static final List<PlantedBug> IN_REWRITES =
            List.of(
                    bug(60, "EPOCHS_COMPARED_WITHIN_ONE_RESPONSE")
                            .describedAs(
                                    "a response may begin with an older epoch than the log has")
                            .plantedBy(ACCEPTS_ASCENDING_EPOCHS, FORGETS_LAST_EPOCH)
                            .foundBy(RewriteSchedule.REWRITE_LEAVES_NO_TRACE, 2, BUILD),
                    bug(60, "ASCENDING_EPOCHS_TRUSTED")
                            .describedAs(
                                    "a replacement has an epoch between the log's and the sender's")
                            .plantedBy(ACCEPTS_ASCENDING_EPOCHS)
                            .foundBy(RewriteSchedule.REWRITE_LEAVES_NO_TRACE, 2, BUILD),
                    bug(60, "SHARED_PAGE_OVERWRITTEN")
                            .describedAs("a batch in flight gets the epoch of its replacement")
                            .plantedBy(OVERWRITES_SHARED_PAGES)
                            .foundBy(RewriteSchedule.REWRITE_LEAVES_NO_TRACE, 17, BUILD));

    static final List<PlantedBug> IN_TRUNCATIONS =
            List.of(
                    bug(25, "LEADER_EPOCHS_NEVER_DOUBTED")
                            .describedAs(
                                    "a follower truncates committed records that its leader has")
                            .plantedBy(COMPARES_NO_BATCH)
                            .foundBy(WrongLeaderSchedule.SHARED_RECORDS_STAY, 6, BUILD),
                    bug(25, "COMMITTED_RECORDS_DISCARDED")
                            .describedAs("a truncation below the high watermark keeps no copy")
                            .plantedBy(KEEPS_NO_COPY)
                            .foundBy(WrongLeaderSchedule.COMMITTED_BYTES_KEPT, 1, BUILD),
                    bug(25, "TRUNCATION_REPEATED_FOREVER")
                            .describedAs(
                                    "a follower truncates and fetches the same records in a loop")
                            .plantedBy(OBEYS_AGAIN)
                            .foundBy(WrongLeaderSchedule.DISPUTE_ENDS, 11, BUILD));

    private PlantedDivergenceBugs() {}
}
