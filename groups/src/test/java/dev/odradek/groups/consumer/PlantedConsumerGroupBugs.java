package dev.odradek.groups.consumer;

import static dev.odradek.sim.planted.CodeEdit.dropCall;
import static dev.odradek.sim.planted.CodeEdit.dropStore;
import static dev.odradek.sim.planted.CodeEdit.replaceCall;
import static dev.odradek.sim.planted.PlantedBug.Tier.BUILD;
import static dev.odradek.sim.planted.PlantedBug.Tier.LONG;
import static dev.odradek.sim.planted.PlantedBug.Tier.SEARCH;
import static dev.odradek.sim.planted.PlantedBug.bug;

import dev.odradek.groups.consumer.ConsumerGroupSchedule.GroupInvariant;
import dev.odradek.groups.directory.ClaimedMember;
import dev.odradek.groups.directory.Group;
import dev.odradek.groups.heartbeat.HeartbeatMember;
import dev.odradek.groups.shard.UndoMap;
import dev.odradek.sim.planted.CodeEdit;
import dev.odradek.sim.planted.PlantedBug;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.PartitionId;
import java.util.HashSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Planted bugs in the consumer group coordinator.
final class PlantedConsumerGroupBugs {
    /// For [ConsumerGroupSchedule].
    static final List<PlantedBug> IN_MEMBERSHIP =
            List.of(
                    bug(38, "GIVEN_BEFORE_IT_IS_REVOKED")
                            .describedAs(
                                    "KIP-848: a partition is assigned while another member still owns it")
                            .plantedBy(
                                    dropCall(
                                            "groups.consumer.Reconciliation", "advance", "isOwned"))
                            .foundBy(GroupInvariant.REVOKED_BEFORE_ASSIGNED, 1, BUILD),
                    bug(36, "SESSIONS_FORGOTTEN_BY_A_NEW_COORDINATOR")
                            .describedAs(
                                    "KAFKA-12890: a new coordinator never expires dead members")
                            .plantedBy(
                                    dropCall(
                                            "groups.consumer.ConsumerGroups",
                                            "onLoaded",
                                            "startTimers"))
                            .foundBy(GroupInvariant.SETTLES, 1, BUILD),
                    bug(38, "REVOCATION_NOT_AWAITED")
                            .describedAs(
                                    "KIP-848: a partition counts as revoked before its owner confirms that")
                            .plantedBy(
                                    dropCall("groups.consumer.Reconciliation", "next", "mayOwnAny"))
                            .foundBy(GroupInvariant.ONE_OWNER, 3, BUILD),
                    bug(38, "OFFSETS_OF_ANY_MEMBER_COMMITTED")
                            .describedAs(
                                    "KIP-848: a removed member overwrites the offsets of its successor")
                            .plantedBy(
                                    replaceCall(
                                            "groups.consumer.ConsumerGroup",
                                            "checkCommit",
                                            "checkCommit",
                                            "groups.consumer.PlantedConsumerGroupBugs#acceptCommit"))
                            .foundBy(GroupInvariant.OFFSETS_GO_ON, 117, BUILD),
                    bug(38, "REQUESTS_DROPPED_ON_UNLOAD")
                            .describedAs(
                                    "a coordinator that resigns leaves requests without a response")
                            .plantedBy(dropCall("groups.shard.ShardCore", "unload", "fail"))
                            .foundBy(GroupInvariant.ANSWERED_ONCE, 1, BUILD),
                    bug(84, "OWNER_ERASED_BY_A_COMPACTED_LOAD")
                            .describedAs(
                                    "KAFKA-19862: a load misses a release, and the old owner erases the new one")
                            .plantedBy(trackOwnersByEpochIn("put"), trackOwnersByEpochIn("remove"))
                            .foundBy(GroupInvariant.REVOKED_BEFORE_ASSIGNED, 2046, SEARCH),
                    bug(116, "OFFSETS_OF_A_LOST_TOPIC_DELETED")
                            .describedAs("a topic that the metadata lacks counts as deleted")
                            .plantedBy(
                                    dropCall(
                                            "groups.offsets.GroupOffsets",
                                            "deleteOrphans",
                                            "retentionMs"))
                            .foundBy(GroupInvariant.OFFSETS_GO_ON, 2, BUILD),
                    bug(38, "AT_REST_FOR_EVER")
                            .describedAs("an idle member is never woken for a new assignment")
                            .plantedBy(
                                    dropStore(
                                            "groups.consumer.HeartbeatFastPath",
                                            "invalidate",
                                            "byGroup"))
                            .foundBy(GroupInvariant.SETTLES, 1, BUILD),
                    bug(38, "NO_REBALANCE_WHEN_A_MEMBER_GOES")
                            .describedAs("the partitions of a removed member are not reassigned")
                            .plantedBy(
                                    dropCall("groups.consumer.Members", "remove", "maybeBumpEpoch"))
                            .foundBy(GroupInvariant.SETTLES, 2, BUILD));

    /// For [SubscriptionSchedule].
    static final List<PlantedBug> IN_SUBSCRIPTIONS =
            List.of(
                    bug(38, "NO_REBALANCE_WHEN_A_PATTERN_MATCHES_NOTHING")
                            .describedAs(
                                    "a member keeps its partitions after its pattern stops matching")
                            .plantedBy(
                                    dropCall(
                                            "groups.consumer.RegexSubscriptions",
                                            "onResolved",
                                            "hasUnsubscribedTargets"))
                            .foundBy(GroupInvariant.SETTLES, 95, LONG),
                    bug(38, "NO_ASSIGNMENT_AMONG_CLASSIC_MEMBERS")
                            .describedAs(
                                    "a group with only classic members computes no new assignment")
                            .plantedBy(
                                    dropCall(
                                            "groups.consumer.Members",
                                            "assignForClassicMembers",
                                            "assign"))
                            .foundBy(GroupInvariant.SETTLES, 3, BUILD),
                    bug(38, "TOPICS_UNWATCHED_AMONG_CLASSIC_MEMBERS")
                            .describedAs("a group with only classic members ignores topic changes")
                            .plantedBy(
                                    dropCall(
                                            "groups.consumer.Members",
                                            "assignForClassicMembers",
                                            "maybeBumpEpoch"))
                            .foundBy(GroupInvariant.SETTLES, 3, BUILD));

    private PlantedConsumerGroupBugs() {}

    static ErrorCode acceptCommit(
            Group group, ClaimedMember caller, @Nullable HeartbeatMember member) {
        return ErrorCode.NONE;
    }

    private static CodeEdit trackOwnersByEpochIn(String method) {
        return replaceCall(
                "groups.consumer.ConsumerGroup",
                method,
                "countOwned",
                "groups.consumer.PlantedConsumerGroupBugs#trackOwnerEpoch");
    }

    /// Stores the highest epoch among a partition's owners instead of their number.
    static void trackOwnerEpoch(ConsumerGroup group, @Nullable ConsumerMember member, int delta)
            throws ReflectiveOperationException {
        if (member == null) {
            return;
        }
        var field = ConsumerGroup.class.getDeclaredField("owners");
        field.setAccessible(true);
        @SuppressWarnings("unchecked") // the declared type of the field
        var owners = (UndoMap<PartitionId, Integer>) field.get(group);
        var partitions = new HashSet<>(member.current().assigned().keySet());
        partitions.addAll(member.current().revoking().keySet());
        for (PartitionId partition : partitions) {
            Integer epoch = owners.get(partition);
            if (delta > 0 && (epoch == null || epoch < member.epoch())) {
                owners.put(partition, member.epoch());
            } else if (delta < 0 && epoch != null && epoch == member.epoch()) {
                owners.remove(partition);
            }
        }
    }
}
