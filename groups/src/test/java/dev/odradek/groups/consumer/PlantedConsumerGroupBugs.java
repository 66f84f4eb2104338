package dev.odradek.groups.consumer;

import static dev.odradek.sim.planted.CodeEdit.dropCall;
import static dev.odradek.sim.planted.CodeEdit.dropStore;
import static dev.odradek.sim.planted.PlantedBug.Tier.BUILD;
import static dev.odradek.sim.planted.PlantedBug.Tier.LONG;
import static dev.odradek.sim.planted.PlantedBug.bug;

import dev.odradek.groups.consumer.ConsumerGroupSchedule.GroupInvariant;
import dev.odradek.sim.planted.PlantedBug;
import java.util.List;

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
                            .foundBy(GroupInvariant.REVOKED_BEFORE_ASSIGNED.name(), 1, BUILD),
                    bug(36, "SESSIONS_FORGOTTEN_BY_A_NEW_COORDINATOR")
                            .describedAs(
                                    "KAFKA-12890: a new coordinator never expires dead members")
                            .plantedBy(
                                    dropCall(
                                            "groups.consumer.ConsumerGroups",
                                            "onLoaded",
                                            "startTimers"))
                            .foundBy(GroupInvariant.SETTLES.name(), 1, BUILD),
                    bug(38, "AT_REST_FOR_EVER")
                            .describedAs("an idle member is never woken for a new assignment")
                            .plantedBy(
                                    dropStore(
                                            "groups.consumer.HeartbeatFastPath",
                                            "invalidate",
                                            "byGroup"))
                            .foundBy(GroupInvariant.SETTLES.name(), 1, BUILD),
                    bug(38, "NO_REBALANCE_WHEN_A_MEMBER_GOES")
                            .describedAs("the partitions of a removed member are not reassigned")
                            .plantedBy(
                                    dropCall("groups.consumer.Members", "remove", "maybeBumpEpoch"))
                            .foundBy(GroupInvariant.SETTLES.name(), 2, BUILD));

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
                            .foundBy(GroupInvariant.SETTLES.name(), 95, LONG),
                    bug(38, "NO_ASSIGNMENT_AMONG_CLASSIC_MEMBERS")
                            .describedAs(
                                    "a group with only classic members computes no new assignment")
                            .plantedBy(
                                    dropCall(
                                            "groups.consumer.Members",
                                            "assignForClassicMembers",
                                            "assign"))
                            .foundBy(GroupInvariant.SETTLES.name(), 3, BUILD),
                    bug(38, "TOPICS_UNWATCHED_AMONG_CLASSIC_MEMBERS")
                            .describedAs("a group with only classic members ignores topic changes")
                            .plantedBy(
                                    dropCall(
                                            "groups.consumer.Members",
                                            "assignForClassicMembers",
                                            "maybeBumpEpoch"))
                            .foundBy(GroupInvariant.SETTLES.name(), 3, BUILD));

    private PlantedConsumerGroupBugs() {}
}
