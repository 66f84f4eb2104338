package dev.odradek.groups.streams;

import static dev.odradek.sim.planted.CodeEdit.dropCall;
import static dev.odradek.sim.planted.CodeEdit.replaceCall;
import static dev.odradek.sim.planted.PlantedBug.Tier.BUILD;
import static dev.odradek.sim.planted.PlantedBug.Tier.SEARCH;
import static dev.odradek.sim.planted.PlantedBug.bug;

import dev.odradek.groups.streams.DescriptionSchedule.DescriptionInvariant;
import dev.odradek.groups.streams.StreamsGroupSchedule.GroupInvariant;
import dev.odradek.sim.planted.PlantedBug;
import java.util.ArrayList;
import java.util.List;

/// Planted bugs in the coordinator of streams groups.
final class PlantedStreamsGroupBugs {
    /// For [StreamsGroupSchedule].
    static final List<PlantedBug> IN_MEMBERSHIP =
            List.of(
                    bug(38, "STATIC_THREAD_DUPLICATED")
                            .describedAs("KIP-345: an instance ID has two members")
                            .plantedBy(
                                    dropCall("groups.streams.StreamsGroup", "staticMember", "get"))
                            .foundBy(GroupInvariant.ONE_MEMBER_PER_INSTANCE, 1, BUILD),
                    bug(84, "TASK_OWNER_ERASED_BY_A_COMPACTED_LOAD")
                            .describedAs(
                                    "KAFKA-19862: a load misses a release, and one thread erases another's task")
                            .plantedBy(
                                    replaceCall(
                                            "groups.streams.TaskOwners",
                                            "add",
                                            "add",
                                            "groups.streams.PlantedStreamsGroupBugs#addIfAbsent"))
                            .foundBy(GroupInvariant.ONCE_IN_A_PROCESS, 832, SEARCH),
                    bug(38, "STATIC_RESTART_REBALANCES")
                            .describedAs(
                                    "KIP-345: a static member with a new address causes a rebalance")
                            .plantedBy(
                                    dropCall(
                                            "groups.streams.HeartbeatProcessor",
                                            "process",
                                            "isAssignedLike"))
                            .foundBy(GroupInvariant.RESTART_KEEPS_TASKS, 1, BUILD),
                    bug(38, "STATIC_TARGET_LOST")
                            .describedAs(
                                    "KIP-345: a restarted static member has no target assignment")
                            .plantedBy(
                                    dropCall(
                                            "groups.streams.StreamsRecords",
                                            "replacement",
                                            "target",
                                            "dev.odradek.groups.streams.StreamsGroup"))
                            .foundBy(GroupInvariant.RESTART_KEEPS_TASKS, 1, BUILD),
                    bug(38, "REQUESTS_DROPPED_ON_UNLOAD")
                            .describedAs(
                                    "a coordinator that resigns leaves requests without a response")
                            .plantedBy(dropCall("groups.shard.ShardCore", "unload", "fail"))
                            .foundBy(GroupInvariant.ANSWERED_ONCE, 1, BUILD),
                    bug(38, "SESSIONS_FORGOTTEN_BY_A_NEW_COORDINATOR")
                            .describedAs(
                                    "KAFKA-12890: a new coordinator never expires dead members")
                            .plantedBy(
                                    dropCall(
                                            "groups.streams.StreamsGroups",
                                            "onLoaded",
                                            "startTimers"))
                            .foundBy(GroupInvariant.SETTLES, 1, BUILD),
                    bug(38, "STANDBY_PROMOTED_TOO_EARLY")
                            .describedAs(
                                    "KIP-1071: a task becomes active while another member runs it")
                            .plantedBy(
                                    dropCall(
                                            "groups.streams.TaskReconciliation",
                                            "available",
                                            "isActive"))
                            .foundBy(GroupInvariant.ONE_WORKER, 1, BUILD),
                    bug(38, "ROLE_CHANGED_ACROSS_THREADS")
                            .describedAs(
                                    "KAFKA-4175: a thread gets a task that its process has in another role")
                            .plantedBy(
                                    dropCall(
                                            "groups.streams.TaskReconciliation",
                                            "isHeldByAnotherThread",
                                            "hasBeyond"))
                            .foundBy(GroupInvariant.ONCE_IN_A_PROCESS, 1, BUILD));

    /// For [DescriptionSchedule].
    static final List<PlantedBug> IN_DESCRIPTIONS =
            List.of(
                    bug(36, "DESCRIPTION_CHANGE_NOT_MARKED")
                            .describedAs("KIP-1331: the plug-in is called before the log says so")
                            .plantedBy(
                                    dropCall("groups.streams.DescriptionCalls", "change", "write"))
                            .foundBy(DescriptionInvariant.NO_ORPHAN, 1, BUILD),
                    bug(36, "DESCRIPTION_OUTLIVES_GROUP")
                            .describedAs(
                                    "KIP-1331: a group is deleted although its description remains")
                            .plantedBy(
                                    dropCall("groups.GroupDeletion", "deleteGroup", "isRequired"))
                            .foundBy(DescriptionInvariant.NO_ORPHAN, 1, BUILD),
                    bug(36, "ABANDONED_CALL_NOT_REPORTED")
                            .describedAs(
                                    "KIP-1331: a request gets no response if its records are not committed")
                            .plantedBy(
                                    dropCall("groups.streams.DescriptionCalls$1", "fail", "fail"))
                            .foundBy(DescriptionInvariant.ANSWERED_ONCE, 1, BUILD),
                    bug(36, "REJECTED_DESCRIPTION_MARKED_STORED")
                            .describedAs(
                                    "KIP-1331: a description counts as stored although the plug-in rejected it")
                            .plantedBy(
                                    replaceCall(
                                            "groups.streams.DescriptionUpdates",
                                            "onOutcome",
                                            "withFailed",
                                            "groups.streams.PlantedStreamsGroupBugs#markStored"))
                            .foundBy(DescriptionInvariant.STORED_IS_PRESENT, 2, BUILD),
                    bug(36, "DESCRIPTION_NEVER_EXPIRES")
                            .describedAs("KIP-1331: a group with a description never expires")
                            .plantedBy(
                                    dropCall("groups.streams.StreamsGroups", "onExpiry", "cleanUp"))
                            .foundBy(DescriptionInvariant.CLEANED_UP, 1, BUILD));

    private PlantedStreamsGroupBugs() {}

    static DescriptionEpochs markStored(DescriptionEpochs epochs, int epoch) {
        return epochs.withStored(epoch);
    }

    @SuppressWarnings("NonApiType") // the receiver of the replaced call
    static boolean addIfAbsent(ArrayList<Object> processIds, Object processId) {
        return !processIds.contains(processId) && processIds.add(processId);
    }
}
