package dev.odradek.broker.config.table;

import dev.odradek.broker.config.setting.Bounds;
import dev.odradek.broker.config.setting.Scope;
import dev.odradek.broker.config.setting.Setting;
import dev.odradek.broker.config.setting.SettingTable;
import dev.odradek.broker.config.setting.Unit;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Settings that an individual group can override.
public final class GroupOverrideSettings {
    static final SettingTable TABLE = new SettingTable(Scope.GROUP);

    public static final Setting<Integer> CONSUMER_SESSION_TIMEOUT_MS =
            TABLE.intOf("consumer.session.timeout.ms", 45_000)
                    .atLeast(1)
                    .in(Unit.MILLISECONDS)
                    .orFrom("group.consumer.session.timeout.ms")
                    .doc(
                            "How long a member of this consumer group may go without a"
                                    + " heartbeat before it is removed.");

    public static final Setting<Integer> CONSUMER_HEARTBEAT_INTERVAL_MS =
            TABLE.intOf("consumer.heartbeat.interval.ms", 5000)
                    .atLeast(1)
                    .in(Unit.MILLISECONDS)
                    .orFrom("group.consumer.heartbeat.interval.ms")
                    .doc(
                            "The heartbeat interval that the coordinator assigns to members of"
                                    + " this consumer group.");

    public static final Setting<Boolean> CONSUMER_ASSIGNOR_OFFLOAD_ENABLE =
            TABLE.booleanOf("consumer.assignor.offload.enable", true)
                    .orFrom("group.consumer.assignor.offload.enable")
                    .internal()
                    .noEffect(NoEffectReasons.NO_ASSIGNOR_OFFLOAD)
                    .doc(
                            "Whether the assignments of this consumer group are computed on a background thread.");

    public static final Setting<Integer> CONSUMER_ASSIGNMENT_INTERVAL_MS =
            TABLE.intOf("consumer.assignment.interval.ms", 1000)
                    .atLeast(0)
                    .in(Unit.MILLISECONDS)
                    .orFrom("group.consumer.assignment.interval.ms")
                    .doc(
                            "The minimum time between two assignment computations for this"
                                    + " consumer group.");

    public static final Setting<Integer> SHARE_SESSION_TIMEOUT_MS =
            TABLE.intOf("share.session.timeout.ms", 45_000)
                    .atLeast(1)
                    .in(Unit.MILLISECONDS)
                    .orFrom("group.share.session.timeout.ms")
                    .doc(
                            "How long a member of this share group may go without a heartbeat"
                                    + " before it is removed.");

    public static final Setting<Integer> SHARE_HEARTBEAT_INTERVAL_MS =
            TABLE.intOf("share.heartbeat.interval.ms", 5000)
                    .atLeast(1)
                    .in(Unit.MILLISECONDS)
                    .orFrom("group.share.heartbeat.interval.ms")
                    .doc(
                            "The heartbeat interval that the coordinator assigns to members of"
                                    + " this share group.");

    public static final Setting<Integer> SHARE_RECORD_LOCK_DURATION_MS =
            TABLE.intOf("share.record.lock.duration.ms", 30_000)
                    .atLeast(1000)
                    .in(Unit.MILLISECONDS)
                    .orFrom("group.share.record.lock.duration.ms")
                    .doc(
                            "How long a member of this share group holds the lock on an"
                                    + " acquired record before the record can be delivered"
                                    + " again.");

    public static final Setting<Integer> SHARE_DELIVERY_COUNT_LIMIT =
            TABLE.intOf("share.delivery.count.limit", 5)
                    .atLeast(2)
                    .orFrom("group.share.delivery.count.limit")
                    .doc(
                            "The maximum number of delivery attempts for a record in this share"
                                    + " group, after which the record is archived.");

    public static final Setting<Integer> SHARE_PARTITION_MAX_RECORD_LOCKS =
            TABLE.intOf("share.partition.max.record.locks", 2000)
                    .atLeast(100)
                    .orFrom("group.share.partition.max.record.locks")
                    .doc(
                            "The maximum number of records per partition that this share group"
                                    + " can have in flight.");

    public static final Setting<String> SHARE_AUTO_OFFSET_RESET =
            TABLE.stringOf("share.auto.offset.reset", "latest")
                    .within(new Bounds.ShareOffsetReset())
                    .doc(
                            "Where this share group starts reading a partition that it has no"
                                    + " state for: latest, earliest, or by_duration: followed"
                                    + " by an ISO 8601 duration to go back.");

    public static final Setting<String> SHARE_ISOLATION_LEVEL =
            TABLE.stringOf("share.isolation.level", "read_uncommitted")
                    .oneOf("read_committed", "read_uncommitted")
                    .doc(
                            "Whether this share group sees all records (read_uncommitted) or"
                                    + " skips those of open and aborted transactions"
                                    + " (read_committed).");

    public static final Setting<Boolean> SHARE_RENEW_ACKNOWLEDGE_ENABLE =
            TABLE.booleanOf("share.renew.acknowledge.enable", true)
                    .doc(
                            "Whether members of this share group may renew the lock on an"
                                    + " acquired record.");

    public static final Setting<Boolean> SHARE_ASSIGNOR_OFFLOAD_ENABLE =
            TABLE.booleanOf("share.assignor.offload.enable", true)
                    .orFrom("group.share.assignor.offload.enable")
                    .internal()
                    .noEffect(NoEffectReasons.NO_ASSIGNOR_OFFLOAD)
                    .doc(
                            "Whether the assignments of this share group are computed on a background thread.");

    public static final Setting<Integer> SHARE_ASSIGNMENT_INTERVAL_MS =
            TABLE.intOf("share.assignment.interval.ms", 1000)
                    .atLeast(0)
                    .in(Unit.MILLISECONDS)
                    .orFrom("group.share.assignment.interval.ms")
                    .doc(
                            "The minimum time between two assignment computations for this"
                                    + " share group.");

    public static final Setting<String> DLQ_TOPIC_NAME =
            TABLE.stringOf("errors.deadletterqueue.topic.name", "")
                    .doc(
                            "The topic that receives a record for each record that this share"
                                    + " group rejects or fails to process within the delivery"
                                    + " limit. Empty for none. Requires share.version 2.");

    public static final Setting<Boolean> DLQ_COPY_RECORD_ENABLE =
            TABLE.booleanOf("errors.deadletterqueue.copy.record.enable", false)
                    .doc(
                            "Whether the records in this share group's dead-letter topic carry"
                                    + " the original key, value and headers, in addition to the headers"
                                    + " that identify the original.");

    public static final Setting<Integer> STREAMS_SESSION_TIMEOUT_MS =
            TABLE.intOf("streams.session.timeout.ms", 45_000)
                    .atLeast(1)
                    .in(Unit.MILLISECONDS)
                    .orFrom("group.streams.session.timeout.ms")
                    .doc(
                            "How long a member of this streams group may go without a heartbeat"
                                    + " before it is removed.");

    public static final Setting<Integer> STREAMS_HEARTBEAT_INTERVAL_MS =
            TABLE.intOf("streams.heartbeat.interval.ms", 5000)
                    .atLeast(1)
                    .in(Unit.MILLISECONDS)
                    .orFrom("group.streams.heartbeat.interval.ms")
                    .doc(
                            "The heartbeat interval that the coordinator assigns to members of"
                                    + " this streams group.");

    public static final Setting<Integer> STREAMS_NUM_STANDBY_REPLICAS =
            TABLE.intOf("streams.num.standby.replicas", 0)
                    .atLeast(0)
                    .orFrom("group.streams.num.standby.replicas")
                    .doc(
                            "The number of standby replicas for each stateful task of this"
                                    + " streams group.");

    public static final Setting<Integer> STREAMS_INITIAL_REBALANCE_DELAY_MS =
            TABLE.intOf("streams.initial.rebalance.delay.ms", 3000)
                    .atLeast(0)
                    .in(Unit.MILLISECONDS)
                    .orFrom("group.streams.initial.rebalance.delay.ms")
                    .doc(
                            "How long the coordinator waits for more members before it computes"
                                    + " the first assignment of this streams group.");

    public static final Setting<Integer> STREAMS_ASSIGNMENT_INTERVAL_MS =
            TABLE.intOf("streams.assignment.interval.ms", 1000)
                    .atLeast(0)
                    .in(Unit.MILLISECONDS)
                    .orFrom("group.streams.assignment.interval.ms")
                    .doc(
                            "The minimum time between two assignment computations for this"
                                    + " streams group.");

    public static final Setting<@Nullable String> STREAMS_ASSIGNOR_NAME =
            TABLE.stringOrNull("streams.assignor.name")
                    .orFrom("group.streams.assignors")
                    .doc(
                            "The name of the task assignor of this streams group, from group.streams.assignors. If not set, the first one is used. A change takes effect at the next rebalance.");

    public static final Setting<Boolean> STREAMS_ASSIGNOR_OFFLOAD_ENABLE =
            TABLE.booleanOf("streams.assignor.offload.enable", true)
                    .internal()
                    .orFrom("group.streams.assignor.offload.enable")
                    .noEffect(NoEffectReasons.NO_ASSIGNOR_OFFLOAD)
                    .doc(
                            "Whether the assignment of this streams group is computed on a background thread.");

    public static final Setting<List<String>> STREAMS_RACK_AWARE_ASSIGNMENT_TAGS =
            TABLE.listOf("streams.rack.aware.assignment.tags")
                    .distinct()
                    .low()
                    .orFrom("group.streams.rack.aware.assignment.tags")
                    .doc(
                            "The client tags that are passed to the task assignor of this streams group for the placement of standby tasks.");

    public static final Setting<Long> STREAMS_ACCEPTABLE_RECOVERY_LAG =
            TABLE.longOf("streams.acceptable.recovery.lag", 10_000)
                    .atLeast(0)
                    .internal()
                    .orFrom("group.streams.acceptable.recovery.lag")
                    .doc(
                            "The number of changelog records by which a task of this streams group may lag and still count as caught up.");

    public static final Setting<Integer> STREAMS_TASK_OFFSET_INTERVAL_MS =
            TABLE.intOf("streams.task.offset.interval.ms", 60_000)
                    .atLeast(1)
                    .in(Unit.MILLISECONDS)
                    .internal()
                    .orFrom("group.streams.task.offset.interval.ms")
                    .doc(
                            "How often members of this streams group report the changelog offsets of their tasks.");

    public static final Setting<Integer> STREAMS_NUM_WARMUP_REPLICAS =
            TABLE.intOf("streams.num.warmup.replicas", 2)
                    .atLeast(0)
                    .internal()
                    .orFrom("group.streams.num.warmup.replicas")
                    .noEffect(NoEffectReasons.NO_WARMUP_TASKS)
                    .doc("The number of warm-up tasks that this streams group may have at a time.");

    private GroupOverrideSettings() {}
}
