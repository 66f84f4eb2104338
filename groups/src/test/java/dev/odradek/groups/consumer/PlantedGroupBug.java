package dev.odradek.groups.consumer;

import dev.odradek.sim.CodeEdit;

/// Bugs that are planted into the byte code of consumer groups, each against one of the laws of
/// [ConsumerGroupSchedule]. What runs in production holds no switch for them.
enum PlantedGroupBug {
    GIVEN_BEFORE_IT_IS_REVOKED(
            ConsumerGroupSchedule.Law.REVOKED_BEFORE_ASSIGNED,
            CodeEdit.dropCall("groups.consumer.Reconciliation", "advance", "isOwned")),
    SESSIONS_FORGOTTEN_BY_A_NEW_COORDINATOR(
            ConsumerGroupSchedule.Law.SETTLES,
            CodeEdit.dropCall("groups.consumer.ConsumerGroups", "onLoaded", "await")),
    AT_REST_FOR_EVER(
            ConsumerGroupSchedule.Law.SETTLES,
            CodeEdit.dropStore("groups.consumer.RestingMembers", "wake", "byGroup")),
    NO_REBALANCE_WHEN_A_MEMBER_GOES(
            ConsumerGroupSchedule.Law.SETTLES,
            CodeEdit.dropCall("groups.consumer.Members", "remove", "raiseEpoch")),
    NO_REBALANCE_WHEN_A_PATTERN_MATCHES_NOTHING(
            SubscriptionSchedule.class,
            ConsumerGroupSchedule.Law.SETTLES,
            CodeEdit.dropCall(
                    "groups.consumer.RegexSubscriptions", "onResolved", "hasUnsubscribedTargets")),
    NO_ASSIGNMENT_AMONG_CLASSIC_MEMBERS(
            SubscriptionSchedule.class,
            ConsumerGroupSchedule.Law.SETTLES,
            CodeEdit.dropCall("groups.consumer.Members", "assignForClassicMembers", "assign")),
    TOPICS_UNWATCHED_AMONG_CLASSIC_MEMBERS(
            SubscriptionSchedule.class,
            ConsumerGroupSchedule.Law.SETTLES,
            CodeEdit.dropCall("groups.consumer.Members", "assignForClassicMembers", "raiseEpoch"));

    private final Class<?> schedule;
    private final ConsumerGroupSchedule.Law law;
    private final CodeEdit edit;

    PlantedGroupBug(ConsumerGroupSchedule.Law law, CodeEdit edit) {
        this(ConsumerGroupSchedule.class, law, edit);
    }

    PlantedGroupBug(Class<?> schedule, ConsumerGroupSchedule.Law law, CodeEdit edit) {
        this.schedule = schedule;
        this.law = law;
        this.edit = edit;
    }

    /// The schedule that must find it.
    Class<?> schedule() {
        return schedule;
    }

    /// What it breaks.
    ConsumerGroupSchedule.Law law() {
        return law;
    }

    CodeEdit edit() {
        return edit;
    }
}
