package dev.odradek.broker.config.table;

import dev.odradek.broker.config.setting.Scope;
import dev.odradek.broker.config.setting.Setting;
import dev.odradek.broker.config.setting.SettingTable;
import dev.odradek.broker.config.setting.Unit;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Settings of the group coordinator for streams groups.
public final class StreamsGroupSettings {
    static final SettingTable TABLE = new SettingTable(Scope.BROKER);

    public static final Setting<Integer> GROUP_STREAMS_SESSION_TIMEOUT_MS =
            TABLE.intOf("group.streams.session.timeout.ms", 45_000)
                    .atLeast(1)
                    .in(Unit.MILLISECONDS)
                    .doc(
                            "How long a member of a streams group may go without a heartbeat"
                                    + " before it is removed.");

    public static final Setting<Integer> GROUP_STREAMS_MIN_SESSION_TIMEOUT_MS =
            TABLE.intOf("group.streams.min.session.timeout.ms", 45_000)
                    .atLeast(1)
                    .in(Unit.MILLISECONDS)
                    .doc("The lower bound for the session timeout of a streams group.");

    public static final Setting<Integer> GROUP_STREAMS_MAX_SESSION_TIMEOUT_MS =
            TABLE.intOf("group.streams.max.session.timeout.ms", 60_000)
                    .atLeast(1)
                    .in(Unit.MILLISECONDS)
                    .doc("The upper bound for the session timeout of a streams group.");

    public static final Setting<Integer> GROUP_STREAMS_HEARTBEAT_INTERVAL_MS =
            TABLE.intOf("group.streams.heartbeat.interval.ms", 5000)
                    .atLeast(1)
                    .in(Unit.MILLISECONDS)
                    .doc(
                            "The heartbeat interval that the coordinator assigns to members of"
                                    + " a streams group.");

    public static final Setting<Integer> GROUP_STREAMS_MIN_HEARTBEAT_INTERVAL_MS =
            TABLE.intOf("group.streams.min.heartbeat.interval.ms", 5000)
                    .atLeast(1)
                    .in(Unit.MILLISECONDS)
                    .doc("The lower bound for the heartbeat interval of a streams group.");

    public static final Setting<Integer> GROUP_STREAMS_MAX_HEARTBEAT_INTERVAL_MS =
            TABLE.intOf("group.streams.max.heartbeat.interval.ms", 15_000)
                    .atLeast(1)
                    .in(Unit.MILLISECONDS)
                    .doc("The upper bound for the heartbeat interval of a streams group.");

    public static final Setting<Integer> GROUP_STREAMS_MAX_SIZE =
            TABLE.intOf("group.streams.max.size", Integer.MAX_VALUE)
                    .atLeast(1)
                    .doc("The maximum number of members in a streams group.");

    public static final Setting<Integer> GROUP_STREAMS_NUM_STANDBY_REPLICAS =
            TABLE.intOf("group.streams.num.standby.replicas", 0)
                    .atLeast(0)
                    .doc(
                            "The number of standby replicas for each stateful task of a streams"
                                    + " group.");

    public static final Setting<Integer> GROUP_STREAMS_MAX_STANDBY_REPLICAS =
            TABLE.intOf("group.streams.max.standby.replicas", 2)
                    .atLeast(0)
                    .doc(
                            "The upper bound for the number of standby replicas of a streams"
                                    + " group.");

    public static final Setting<Integer> GROUP_STREAMS_INITIAL_REBALANCE_DELAY_MS =
            TABLE.intOf("group.streams.initial.rebalance.delay.ms", 3000)
                    .atLeast(0)
                    .in(Unit.MILLISECONDS)
                    .doc(
                            "How long the coordinator waits for more members before it computes"
                                    + " the first assignment of an empty streams group.");

    public static final Setting<Integer> GROUP_STREAMS_ASSIGNMENT_INTERVAL_MS =
            TABLE.intOf("group.streams.assignment.interval.ms", 1000)
                    .atLeast(0)
                    .in(Unit.MILLISECONDS)
                    .clusterWide()
                    .doc(
                            "The minimum time between two assignment computations for a streams"
                                    + " group.");

    public static final Setting<Integer> GROUP_STREAMS_MIN_ASSIGNMENT_INTERVAL_MS =
            TABLE.intOf("group.streams.min.assignment.interval.ms", 0)
                    .atLeast(0)
                    .in(Unit.MILLISECONDS)
                    .doc("The lower bound for the assignment interval of a streams group.");

    public static final Setting<Integer> GROUP_STREAMS_MAX_ASSIGNMENT_INTERVAL_MS =
            TABLE.intOf("group.streams.max.assignment.interval.ms", 15_000)
                    .atLeast(0)
                    .in(Unit.MILLISECONDS)
                    .doc("The upper bound for the assignment interval of a streams group.");

    public static final Setting<List<String>> GROUP_STREAMS_ASSIGNORS =
            TABLE.listOf("group.streams.assignors", "sticky")
                    .distinctNonEmpty()
                    .doc(
                            "The task assignors available to streams groups: sticky or the names of custom classes. The first is the default.");

    public static final Setting<Boolean> GROUP_STREAMS_ASSIGNOR_OFFLOAD_ENABLE =
            TABLE.booleanOf("group.streams.assignor.offload.enable", true)
                    .clusterWide()
                    .internal()
                    .noEffect(NoEffectReasons.NO_ASSIGNOR_OFFLOAD)
                    .doc(
                            "Whether the assignments of streams groups are computed on background threads.");

    public static final Setting<List<String>> GROUP_STREAMS_RACK_AWARE_ASSIGNMENT_TAGS =
            TABLE.listOf("group.streams.rack.aware.assignment.tags")
                    .distinct()
                    .low()
                    .doc(
                            "The client tags that are passed to the task assignor for the placement of standby tasks. A member that lacks one receives a warning.");

    public static final Setting<Long> GROUP_STREAMS_ACCEPTABLE_RECOVERY_LAG =
            TABLE.longOf("group.streams.acceptable.recovery.lag", 10_000)
                    .atLeast(0)
                    .internal()
                    .doc(
                            "The number of changelog records by which a task may lag and still count as caught up.");

    public static final Setting<Integer> GROUP_STREAMS_TASK_OFFSET_INTERVAL_MS =
            TABLE.intOf("group.streams.task.offset.interval.ms", 60_000)
                    .atLeast(1)
                    .in(Unit.MILLISECONDS)
                    .internal()
                    .doc(
                            "How often members of a streams group report the changelog offsets of their tasks.");

    public static final Setting<Integer> GROUP_STREAMS_MIN_TASK_OFFSET_INTERVAL_MS =
            TABLE.intOf("group.streams.min.task.offset.interval.ms", 15_000)
                    .atLeast(1)
                    .in(Unit.MILLISECONDS)
                    .internal()
                    .doc("The lower bound for the task offset interval of a streams group.");

    public static final Setting<Integer> GROUP_STREAMS_NUM_WARMUP_REPLICAS =
            TABLE.intOf("group.streams.num.warmup.replicas", 2)
                    .atLeast(0)
                    .internal()
                    .noEffect(NoEffectReasons.NO_WARMUP_TASKS)
                    .doc("The number of warm-up tasks that a streams group may have at a time.");

    public static final Setting<Integer> GROUP_STREAMS_MAX_WARMUP_REPLICAS =
            TABLE.intOf("group.streams.max.warmup.replicas", 20)
                    .atLeast(0)
                    .internal()
                    .noEffect(NoEffectReasons.NO_WARMUP_TASKS)
                    .doc("The upper bound for the number of warm-up tasks of a streams group.");

    public static final Setting<@Nullable String> GROUP_STREAMS_TOPOLOGY_DESCRIPTION_PLUGIN_CLASS =
            TABLE.classOrNull("group.streams.topology.description.plugin.class")
                    .doc(
                            "The StreamsGroupTopologyDescriptionPlugin class that stores the topology descriptions of streams groups. If not set, members are not asked for them.");

    private StreamsGroupSettings() {}
}
