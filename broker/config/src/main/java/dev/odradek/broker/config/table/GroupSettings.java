package dev.odradek.broker.config.table;

import dev.odradek.broker.config.setting.Scope;
import dev.odradek.broker.config.setting.Setting;
import dev.odradek.broker.config.setting.SettingTable;
import dev.odradek.broker.config.setting.Unit;
import java.util.List;

/// Settings of the group coordinator for classic and consumer groups.
public final class GroupSettings {
    static final SettingTable TABLE = new SettingTable(Scope.BROKER);

    public static final Setting<List<String>> GROUP_COORDINATOR_REBALANCE_PROTOCOLS =
            TABLE.listOf("group.coordinator.rebalance.protocols", "classic", "consumer", "streams")
                    .distinctNonEmpty("consumer", "classic", "share", "streams")
                    .doc(
                            "The group protocols that the coordinator enables. The list must"
                                    + " include classic.");

    public static final Setting<Integer> GROUP_COORDINATOR_THREADS =
            TABLE.intOf("group.coordinator.threads", 4)
                    .atLeast(1)
                    .high()
                    .doc(
                            "The number of threads that run the group coordinator. If not set, a"
                                    + " broker with more than 4 processors uses up to one per processor.");

    public static final Setting<Integer> GROUP_COORDINATOR_BACKGROUND_THREADS =
            TABLE.intOf("group.coordinator.background.threads", 2)
                    .atLeast(1)
                    .high()
                    .doc(
                            "The number of threads for slow group coordinator work, such as"
                                    + " resolving regular expression subscriptions.");

    public static final Setting<Integer> GROUP_COORDINATOR_APPEND_LINGER_MS =
            TABLE.intOf("group.coordinator.append.linger.ms", -1)
                    .atLeast(-1)
                    .in(Unit.MILLISECONDS)
                    .noEffect(NoEffectReasons.NO_LINGER)
                    .doc(
                            "How long the group coordinator batches records before it writes"
                                    + " them; -1 adapts the wait to the load.");

    public static final Setting<Integer> GROUP_COORDINATOR_CACHED_BUFFER_MAX_BYTES =
            TABLE.intOf("group.coordinator.cached.buffer.max.bytes", 1_048_588)
                    .atLeast(524_288)
                    .in(Unit.BYTES)
                    .clusterWide()
                    .noEffect(NoEffectReasons.NO_CACHED_BUFFER)
                    .doc(
                            "The size of the largest write buffer that the group coordinator"
                                    + " keeps for reuse.");

    public static final Setting<Integer> GROUP_MIN_SESSION_TIMEOUT_MS =
            TABLE.intOf("group.min.session.timeout.ms", 6000)
                    .in(Unit.MILLISECONDS)
                    .doc(
                            "The shortest session timeout that a member of a classic group may"
                                    + " request.");

    public static final Setting<Integer> GROUP_MAX_SESSION_TIMEOUT_MS =
            TABLE.intOf("group.max.session.timeout.ms", 1_800_000)
                    .in(Unit.MILLISECONDS)
                    .doc(
                            "The longest session timeout that a member of a classic group may"
                                    + " request.");

    public static final Setting<Integer> GROUP_INITIAL_REBALANCE_DELAY_MS =
            TABLE.intOf("group.initial.rebalance.delay.ms", 3000)
                    .in(Unit.MILLISECONDS)
                    .doc(
                            "How long the coordinator waits for more members before the first"
                                    + " rebalance of an empty classic group.");

    public static final Setting<Integer> GROUP_MAX_SIZE =
            TABLE.intOf("group.max.size", Integer.MAX_VALUE)
                    .atLeast(1)
                    .doc("The maximum number of members in a classic group.");

    public static final Setting<Integer> GROUP_CONSUMER_SESSION_TIMEOUT_MS =
            TABLE.intOf("group.consumer.session.timeout.ms", 45_000)
                    .atLeast(1)
                    .in(Unit.MILLISECONDS)
                    .doc(
                            "How long a member of a consumer group may go without a heartbeat"
                                    + " before it is removed.");

    public static final Setting<Integer> GROUP_CONSUMER_MIN_SESSION_TIMEOUT_MS =
            TABLE.intOf("group.consumer.min.session.timeout.ms", 45_000)
                    .atLeast(1)
                    .in(Unit.MILLISECONDS)
                    .doc("The lower bound for the session timeout of a consumer group.");

    public static final Setting<Integer> GROUP_CONSUMER_MAX_SESSION_TIMEOUT_MS =
            TABLE.intOf("group.consumer.max.session.timeout.ms", 60_000)
                    .atLeast(1)
                    .in(Unit.MILLISECONDS)
                    .doc("The upper bound for the session timeout of a consumer group.");

    public static final Setting<Integer> GROUP_CONSUMER_HEARTBEAT_INTERVAL_MS =
            TABLE.intOf("group.consumer.heartbeat.interval.ms", 5000)
                    .atLeast(1)
                    .in(Unit.MILLISECONDS)
                    .doc(
                            "The heartbeat interval that the coordinator assigns to members of"
                                    + " a consumer group.");

    public static final Setting<Integer> GROUP_CONSUMER_MIN_HEARTBEAT_INTERVAL_MS =
            TABLE.intOf("group.consumer.min.heartbeat.interval.ms", 5000)
                    .atLeast(1)
                    .in(Unit.MILLISECONDS)
                    .doc("The lower bound for the heartbeat interval of a consumer group.");

    public static final Setting<Integer> GROUP_CONSUMER_MAX_HEARTBEAT_INTERVAL_MS =
            TABLE.intOf("group.consumer.max.heartbeat.interval.ms", 15_000)
                    .atLeast(1)
                    .in(Unit.MILLISECONDS)
                    .doc("The upper bound for the heartbeat interval of a consumer group.");

    public static final Setting<Integer> GROUP_CONSUMER_MAX_SIZE =
            TABLE.intOf("group.consumer.max.size", Integer.MAX_VALUE)
                    .atLeast(1)
                    .doc("The maximum number of members in a consumer group.");

    public static final Setting<List<String>> GROUP_CONSUMER_ASSIGNORS =
            TABLE.listOf("group.consumer.assignors", "uniform", "range")
                    .distinctNonEmpty()
                    .doc(
                            "The server-side assignors available to consumer groups: uniform,"
                                    + " range or the names of custom classes. The first is the"
                                    + " default.");

    public static final Setting<Boolean> GROUP_CONSUMER_ASSIGNOR_OFFLOAD_ENABLE =
            TABLE.booleanOf("group.consumer.assignor.offload.enable", true)
                    .clusterWide()
                    .internal()
                    .noEffect(NoEffectReasons.NO_ASSIGNOR_OFFLOAD)
                    .doc(
                            "Whether the assignments of consumer groups are computed on a background thread.");

    public static final Setting<Integer> GROUP_CONSUMER_ASSIGNMENT_INTERVAL_MS =
            TABLE.intOf("group.consumer.assignment.interval.ms", 1000)
                    .atLeast(0)
                    .in(Unit.MILLISECONDS)
                    .clusterWide()
                    .doc(
                            "The minimum time between two assignment computations for a"
                                    + " consumer group.");

    public static final Setting<Integer> GROUP_CONSUMER_MIN_ASSIGNMENT_INTERVAL_MS =
            TABLE.intOf("group.consumer.min.assignment.interval.ms", 0)
                    .atLeast(0)
                    .in(Unit.MILLISECONDS)
                    .doc("The lower bound for the assignment interval of a consumer group.");

    public static final Setting<Integer> GROUP_CONSUMER_MAX_ASSIGNMENT_INTERVAL_MS =
            TABLE.intOf("group.consumer.max.assignment.interval.ms", 15_000)
                    .atLeast(0)
                    .in(Unit.MILLISECONDS)
                    .doc("The upper bound for the assignment interval of a consumer group.");

    public static final Setting<String> GROUP_CONSUMER_MIGRATION_POLICY =
            TABLE.stringOf("group.consumer.migration.policy", "bidirectional")
                    .oneOfInAnyCase("BIDIRECTIONAL", "DISABLED", "DOWNGRADE", "UPGRADE")
                    .doc(
                            "The directions in which a group with members may convert between"
                                    + " the classic and consumer protocols. UPGRADE is from"
                                    + " classic to consumer, and DOWNGRADE is the reverse.");

    public static final Setting<Integer> GROUP_CONSUMER_REGEX_REFRESH_INTERVAL_MS =
            TABLE.intOf("group.consumer.regex.refresh.interval.ms", 600_000)
                    .atLeast(10_000)
                    .in(Unit.MILLISECONDS)
                    .internal()
                    .doc("How often regular expression subscriptions are resolved again.");

    private GroupSettings() {}
}
