package dev.odradek.broker.simulation.planted;

import static dev.odradek.sim.planted.CodeEdit.dropCall;
import static dev.odradek.sim.planted.CodeEdit.replaceCall;
import static dev.odradek.sim.planted.PlantedBug.Tier.LONG;
import static dev.odradek.sim.planted.PlantedBug.Tier.SEARCH;
import static dev.odradek.sim.planted.PlantedBug.bug;

import dev.odradek.broker.simulation.workload.group.GroupHistory;
import dev.odradek.broker.simulation.workload.group.StreamsApplication;
import dev.odradek.sim.planted.PlantedBug;
import java.util.List;

/// Bugs in consumer and streams groups, for simulated clusters whose clients are group members.
final class PlantedGroupBugs {
    private static final int REBALANCES = 38;
    private static final int MOVED_COORDINATORS = 36;
    private static final String RECONCILIATION = "groups.consumer.Reconciliation";
    private static final String TASK_RECONCILIATION = "groups.streams.TaskReconciliation";

    static final List<PlantedBug> IN_SHORT_RUNS =
            List.of(
                    bug(REBALANCES, "GIVEN_BEFORE_IT_IS_REVOKED")
                            .describedAs(
                                    "KIP-848: a partition is assigned while another member still owns it")
                            .plantedBy(dropCall(RECONCILIATION, "advance", "isOwned"))
                            .foundBy(GroupHistory.ONE_OWNER, LONG),
                    bug(MOVED_COORDINATORS, "SESSIONS_FORGOTTEN")
                            .describedAs(
                                    "KAFKA-12890: a new coordinator never expires dead members")
                            .plantedBy(
                                    dropCall(
                                            "groups.consumer.ConsumerGroups",
                                            "onLoaded",
                                            "startTimers"))
                            .foundBy(GroupHistory.GROUPS_SETTLE, LONG),
                    bug(REBALANCES, "PARTITIONS_OF_THE_GONE_KEPT")
                            .describedAs(
                                    "KAFKA-8069: the partitions of a removed member are not reassigned")
                            .plantedBy(
                                    dropCall("groups.consumer.Members", "remove", "maybeBumpEpoch"))
                            .foundBy(GroupHistory.GROUPS_SETTLE, LONG),
                    bug(REBALANCES, "CLASSIC_MEMBERS_NOT_TOLD")
                            .describedAs("KIP-848: classic members are not notified of a rebalance")
                            .plantedBy(
                                    dropCall(
                                            "groups.consumer.ClassicMembers",
                                            "heartbeat",
                                            "mustRejoin"))
                            .foundBy(GroupHistory.GROUPS_SETTLE, LONG),
                    bug(MOVED_COORDINATORS, "GROUPS_NOT_LOADED")
                            .describedAs(
                                    "AutoMQ #437: a new coordinator does not load groups and offsets")
                            .plantedBy(
                                    dropCall(
                                            "broker.coordinator.ShardLoader",
                                            "replayRecord",
                                            "replay"))
                            .foundBy(GroupHistory.OFFSETS_KEPT, LONG),
                    bug(MOVED_COORDINATORS, "STREAMS_SESSIONS_FORGOTTEN")
                            .describedAs(
                                    "KAFKA-12890: a new coordinator never expires dead threads")
                            .plantedBy(
                                    dropCall(
                                            "groups.streams.StreamsGroups",
                                            "onLoaded",
                                            "startTimers"))
                            .foundBy(GroupHistory.GROUPS_SETTLE, LONG));

    static final List<PlantedBug> IN_LONG_RUNS =
            List.of(
                    bug(REBALANCES, "PARTITIONS_OF_THE_SILENT_KEPT")
                            .describedAs(
                                    "KAFKA-8069: an expired classic member causes no rebalance")
                            .plantedBy(
                                    dropCall(
                                            "groups.classic.Rebalances",
                                            "onSessionTimer",
                                            "advance"))
                            .foundBy(GroupHistory.GROUPS_SETTLE, 20, SEARCH),
                    bug(REBALANCES, "NEW_PARTITIONS_NOT_SEEN")
                            .describedAs("KIP-848: added partitions are never assigned")
                            .plantedBy(
                                    dropCall(
                                            "groups.consumer.TargetAssignments",
                                            "maybeBumpEpoch",
                                            "of",
                                            "dev.odradek.groups.heartbeat.TopicHashCache"))
                            .foundBy(GroupHistory.GROUPS_SETTLE, 30, SEARCH),
                    bug(REBALANCES, "TASK_GIVEN_BEFORE_IT_IS_REVOKED")
                            .describedAs(
                                    "KIP-1071: a task is assigned while another member still runs it")
                            .plantedBy(dropCall(TASK_RECONCILIATION, "available", "isActive"))
                            .foundBy(GroupHistory.ONE_OWNER, 31, LONG),
                    bug(REBALANCES, "TASK_REVOCATION_NOT_WAITED_FOR")
                            .describedAs(
                                    "KIP-1071: a revocation counts before the member confirms it")
                            .plantedBy(
                                    replaceCall(
                                            "groups.streams.TaskOwners",
                                            "onMemberChanged",
                                            "revoking",
                                            "groups.streams.PlantedTasks#revokedImmediately"))
                            .foundBy(StreamsApplication.ONCE_IN_A_PROCESS, 100, SEARCH),
                    bug(REBALANCES, "TASK_TWICE_IN_A_PROCESS")
                            .describedAs(
                                    "KAFKA-4175: threads of one process have the same standby task")
                            .plantedBy(
                                    dropCall(
                                            TASK_RECONCILIATION,
                                            "isHeldByAnotherThread",
                                            "hasBeyond"))
                            .foundBy(StreamsApplication.ONCE_IN_A_PROCESS, 100, SEARCH),
                    bug(REBALANCES, "STANDBY_TASKS_WITHOUT_A_HOST")
                            .describedAs(
                                    "KIP-1071: a standby task is assigned only to previous owners")
                            .plantedBy(
                                    dropCall(
                                            "groups.streams.StickyTaskAssignor",
                                            "assignStandby",
                                            "assignStandbyToLeastLoaded"))
                            .foundBy(GroupHistory.GROUPS_SETTLE, 25, SEARCH),
                    bug(REBALANCES, "TASKS_OF_THE_GONE_KEPT")
                            .describedAs(
                                    "KAFKA-8069: the tasks of a removed thread are not reassigned")
                            .plantedBy(
                                    dropCall("groups.streams.StreamsMembers", "remove", "append"))
                            .foundBy(GroupHistory.GROUPS_SETTLE, 49, SEARCH),
                    bug(REBALANCES, "NEW_TASKS_NOT_SEEN")
                            .describedAs(
                                    "KIP-1071: the tasks of added partitions are never assigned")
                            .plantedBy(
                                    dropCall(
                                            "groups.streams.HeartbeatProcessor",
                                            "configure",
                                            "of",
                                            "dev.odradek.groups.heartbeat.TopicsHash"))
                            .foundBy(GroupHistory.GROUPS_SETTLE, 48, SEARCH));

    static final List<PlantedBug> UNDER_CHURN =
            List.of(
                    bug(REBALANCES, "REVOCATION_NOT_WAITED_FOR")
                            .describedAs(
                                    "KIP-848: a revocation counts before the member confirms it")
                            .plantedBy(dropCall(RECONCILIATION, "advance", "mayOwnAny"))
                            .foundBy(GroupHistory.ONE_OWNER, 3, LONG),
                    bug(MOVED_COORDINATORS, "CLASSIC_SESSIONS_EXPIRE_AT_FAILOVER")
                            .describedAs(
                                    "KAFKA-12890: a new coordinator expires all classic members")
                            .plantedBy(
                                    replaceCall(
                                            "groups.classic.ClassicProtocol",
                                            "onLoaded",
                                            "extend",
                                            "groups.classic.PlantedSessions#expireAtOnce"))
                            .foundBy(GroupHistory.NO_NEEDLESS_REMOVAL, 170, LONG),
                    bug(MOVED_COORDINATORS, "CLASSIC_SESSIONS_FORGOTTEN")
                            .describedAs(
                                    "KAFKA-12890: a new coordinator never expires dead classic members")
                            .plantedBy(
                                    dropCall(
                                            "groups.classic.ClassicProtocol", "onLoaded", "extend"))
                            .foundBy(GroupHistory.GROUPS_SETTLE, 170, SEARCH));

    private PlantedGroupBugs() {}
}
