package dev.odradek.broker.config.table;

import dev.odradek.broker.config.setting.Scope;
import dev.odradek.broker.config.setting.Setting;
import dev.odradek.broker.config.setting.SettingTable;
import dev.odradek.broker.config.setting.Unit;
import java.util.List;

/// Settings for share groups: membership, in-flight records and the share coordinator.
public final class ShareGroupSettings {
    static final SettingTable TABLE = new SettingTable(Scope.BROKER);

    public static final Setting<Integer> GROUP_SHARE_SESSION_TIMEOUT_MS =
            TABLE.intOf("group.share.session.timeout.ms", 45_000)
                    .atLeast(1)
                    .in(Unit.MILLISECONDS)
                    .doc(
                            "How long a member of a share group may go without a heartbeat"
                                    + " before it is removed.");

    public static final Setting<Integer> GROUP_SHARE_MIN_SESSION_TIMEOUT_MS =
            TABLE.intOf("group.share.min.session.timeout.ms", 45_000)
                    .atLeast(1)
                    .in(Unit.MILLISECONDS)
                    .doc("The lower bound for the session timeout of a share group.");

    public static final Setting<Integer> GROUP_SHARE_MAX_SESSION_TIMEOUT_MS =
            TABLE.intOf("group.share.max.session.timeout.ms", 60_000)
                    .atLeast(1)
                    .in(Unit.MILLISECONDS)
                    .doc("The upper bound for the session timeout of a share group.");

    public static final Setting<Integer> GROUP_SHARE_HEARTBEAT_INTERVAL_MS =
            TABLE.intOf("group.share.heartbeat.interval.ms", 5000)
                    .atLeast(1)
                    .in(Unit.MILLISECONDS)
                    .doc(
                            "The heartbeat interval that the coordinator assigns to members of"
                                    + " a share group.");

    public static final Setting<Integer> GROUP_SHARE_MIN_HEARTBEAT_INTERVAL_MS =
            TABLE.intOf("group.share.min.heartbeat.interval.ms", 5000)
                    .atLeast(1)
                    .in(Unit.MILLISECONDS)
                    .doc("The lower bound for the heartbeat interval of a share group.");

    public static final Setting<Integer> GROUP_SHARE_MAX_HEARTBEAT_INTERVAL_MS =
            TABLE.intOf("group.share.max.heartbeat.interval.ms", 15_000)
                    .atLeast(1)
                    .in(Unit.MILLISECONDS)
                    .doc("The upper bound for the heartbeat interval of a share group.");

    public static final Setting<Integer> GROUP_SHARE_MAX_SIZE =
            TABLE.intOf("group.share.max.size", 200)
                    .between(1, 1000)
                    .doc("The maximum number of members in a share group.");

    public static final Setting<List<String>> GROUP_SHARE_ASSIGNORS =
            TABLE.listOf("group.share.assignors", "simple")
                    .distinctNonEmpty()
                    .doc(
                            "The assignor for share groups: simple or the name of a custom"
                                    + " class. The list must have exactly one entry.");

    public static final Setting<Boolean> GROUP_SHARE_ASSIGNOR_OFFLOAD_ENABLE =
            TABLE.booleanOf("group.share.assignor.offload.enable", true)
                    .clusterWide()
                    .internal()
                    .noEffect(NoEffectReasons.NO_ASSIGNOR_OFFLOAD)
                    .doc(
                            "Whether the assignments of share groups are computed on a background thread.");

    public static final Setting<Integer> GROUP_SHARE_ASSIGNMENT_INTERVAL_MS =
            TABLE.intOf("group.share.assignment.interval.ms", 1000)
                    .atLeast(0)
                    .in(Unit.MILLISECONDS)
                    .clusterWide()
                    .doc(
                            "The minimum time between two assignment computations for a share"
                                    + " group.");

    public static final Setting<Integer> GROUP_SHARE_MIN_ASSIGNMENT_INTERVAL_MS =
            TABLE.intOf("group.share.min.assignment.interval.ms", 0)
                    .atLeast(0)
                    .in(Unit.MILLISECONDS)
                    .doc("The lower bound for the assignment interval of a share group.");

    public static final Setting<Integer> GROUP_SHARE_MAX_ASSIGNMENT_INTERVAL_MS =
            TABLE.intOf("group.share.max.assignment.interval.ms", 15_000)
                    .atLeast(0)
                    .in(Unit.MILLISECONDS)
                    .doc("The upper bound for the assignment interval of a share group.");

    public static final Setting<Integer> GROUP_SHARE_INITIALIZE_RETRY_INTERVAL_MS =
            TABLE.intOf("group.share.initialize.retry.interval.ms", 30_000)
                    .atLeast(1)
                    .in(Unit.MILLISECONDS)
                    .low()
                    .internal()
                    .doc(
                            "How long the coordinator waits before it retries initializing the"
                                    + " state of a share-partition.");

    public static final Setting<Integer> GROUP_SHARE_DELIVERY_COUNT_LIMIT =
            TABLE.intOf("group.share.delivery.count.limit", 5)
                    .between(2, 10)
                    .doc(
                            "The maximum number of delivery attempts for a record in a share"
                                    + " group, after which the record is archived.");

    public static final Setting<Integer> GROUP_SHARE_MIN_DELIVERY_COUNT_LIMIT =
            TABLE.intOf("group.share.min.delivery.count.limit", 2)
                    .between(2, 5)
                    .doc("The lower bound for the delivery count limit of a share group.");

    public static final Setting<Integer> GROUP_SHARE_MAX_DELIVERY_COUNT_LIMIT =
            TABLE.intOf("group.share.max.delivery.count.limit", 10)
                    .between(5, 25)
                    .doc("The upper bound for the delivery count limit of a share group.");

    public static final Setting<Integer> GROUP_SHARE_RECORD_LOCK_DURATION_MS =
            TABLE.intOf("group.share.record.lock.duration.ms", 30_000)
                    .between(1000, 3_600_000)
                    .in(Unit.MILLISECONDS)
                    .doc(
                            "How long a member of a share group holds the lock on an acquired"
                                    + " record before the record can be delivered again.");

    public static final Setting<Integer> GROUP_SHARE_MIN_RECORD_LOCK_DURATION_MS =
            TABLE.intOf("group.share.min.record.lock.duration.ms", 15_000)
                    .between(1000, 30_000)
                    .in(Unit.MILLISECONDS)
                    .doc("The lower bound for the record lock duration of a share group.");

    public static final Setting<Integer> GROUP_SHARE_MAX_RECORD_LOCK_DURATION_MS =
            TABLE.intOf("group.share.max.record.lock.duration.ms", 60_000)
                    .between(30_000, 3_600_000)
                    .in(Unit.MILLISECONDS)
                    .doc("The upper bound for the record lock duration of a share group.");

    public static final Setting<Integer> GROUP_SHARE_PARTITION_MAX_RECORD_LOCKS =
            TABLE.intOf("group.share.partition.max.record.locks", 2000)
                    .between(100, 10_000)
                    .doc(
                            "The maximum number of records per partition that a share group can"
                                    + " have in flight.");

    public static final Setting<Integer> GROUP_SHARE_MIN_PARTITION_MAX_RECORD_LOCKS =
            TABLE.intOf("group.share.min.partition.max.record.locks", 100)
                    .between(100, 2000)
                    .doc(
                            "The lower bound for a share group's limit on in-flight records per"
                                    + " partition.");

    public static final Setting<Integer> GROUP_SHARE_MAX_PARTITION_MAX_RECORD_LOCKS =
            TABLE.intOf("group.share.max.partition.max.record.locks", 4000)
                    .between(2000, 10_000)
                    .doc(
                            "The upper bound for a share group's limit on in-flight records per"
                                    + " partition.");

    public static final Setting<Integer> GROUP_SHARE_MAX_SHARE_SESSIONS =
            TABLE.intOf("group.share.max.share.sessions", 2000)
                    .atLeast(1)
                    .doc("The maximum number of share sessions on this broker.");

    public static final Setting<String> GROUP_SHARE_PERSISTER_CLASS_NAME =
            TABLE.stringOf(
                            "group.share.persister.class.name",
                            "org.apache.kafka.server.share.persister.DefaultStatePersister")
                    .internal()
                    .noEffect(NoEffectReasons.KAFKA_TESTS_ONLY)
                    .doc("The class that persists the state of share groups. For tests only.");

    /// The value of [#GROUP_SHARE_DLQ_MANAGER_CLASS_NAME] that discards dead-letter records.
    public static final String NO_OP_DLQ_MANAGER =
            "org.apache.kafka.server.share.dlq.NoOpShareGroupDLQManager";

    public static final Setting<String> GROUP_SHARE_DLQ_MANAGER_CLASS_NAME =
            TABLE.stringOf(
                            "group.share.dlq.manager.class.name",
                            "org.apache.kafka.server.share.dlq.DefaultShareGroupDLQManager")
                    .internal()
                    .doc(
                            "The name of Kafka's class that writes to dead-letter topics. With"
                                    + " its NoOpShareGroupDLQManager, this broker writes to none.");

    public static final Setting<Boolean> DLQ_AUTO_CREATE_TOPICS_ENABLE =
            TABLE.booleanOf("errors.deadletterqueue.auto.create.topics.enable", false)
                    .clusterWide()
                    .doc(
                            "Whether the broker creates the dead-letter topic of a share group"
                                    + " when it has a record to write and the topic is missing.");

    public static final Setting<String> DLQ_TOPIC_NAME_PREFIX =
            TABLE.stringOf("errors.deadletterqueue.topic.name.prefix", "dlq.")
                    .clusterWide()
                    .doc(
                            "The text with which the name of every dead-letter topic must"
                                    + " begin. An empty value allows any name.");

    public static final Setting<Integer> SHARE_COORDINATOR_STATE_TOPIC_NUM_PARTITIONS =
            TABLE.intOf("share.coordinator.state.topic.num.partitions", 50)
                    .atLeast(1)
                    .high()
                    .doc(
                            "The number of partitions of the share state topic. Do not change"
                                    + " it after the topic has been created.");

    public static final Setting<Short> SHARE_COORDINATOR_STATE_TOPIC_REPLICATION_FACTOR =
            TABLE.shortOf("share.coordinator.state.topic.replication.factor", 3)
                    .atLeast(1)
                    .high()
                    .doc("The replication factor of the share state topic.");

    public static final Setting<Short> SHARE_COORDINATOR_STATE_TOPIC_MIN_ISR =
            TABLE.shortOf("share.coordinator.state.topic.min.isr", 2)
                    .atLeast(1)
                    .high()
                    .doc("The min.insync.replicas value of the share state topic.");

    public static final Setting<Integer> SHARE_COORDINATOR_STATE_TOPIC_SEGMENT_BYTES =
            TABLE.intOf("share.coordinator.state.topic.segment.bytes", 100 * 1024 * 1024)
                    .atLeast(1)
                    .in(Unit.BYTES)
                    .high()
                    .doc("The segment size of the share state topic.");

    public static final Setting<Integer> SHARE_COORDINATOR_STATE_TOPIC_COMPRESSION_CODEC =
            TABLE.intOf("share.coordinator.state.topic.compression.codec", 0)
                    .high()
                    .doc(
                            "The compression codec of the share state topic, by ID: 0 none, 1"
                                    + " gzip, 2 snappy, 3 lz4, 4 zstd.");

    public static final Setting<Integer> SHARE_COORDINATOR_STATE_TOPIC_PRUNE_INTERVAL_MS =
            TABLE.intOf("share.coordinator.state.topic.prune.interval.ms", 300_000)
                    .atLeast(1)
                    .in(Unit.MILLISECONDS)
                    .low()
                    .internal()
                    .doc("How often obsolete records are deleted from the share state topic.");

    public static final Setting<Integer> SHARE_COORDINATOR_SNAPSHOT_UPDATE_RECORDS_PER_SNAPSHOT =
            TABLE.intOf("share.coordinator.snapshot.update.records.per.snapshot", 500)
                    .between(0, 500)
                    .doc(
                            "The number of update records that are written for a"
                                    + " share-partition between two snapshots of its state.");

    public static final Setting<Integer> SHARE_COORDINATOR_COLD_PARTITION_SNAPSHOT_INTERVAL_MS =
            TABLE.intOf("share.coordinator.cold.partition.snapshot.interval.ms", 300_000)
                    .atLeast(1)
                    .in(Unit.MILLISECONDS)
                    .low()
                    .internal()
                    .doc(
                            "How often a new snapshot is written for share-partitions whose"
                                    + " state has not changed.");

    public static final Setting<Integer> SHARE_COORDINATOR_THREADS =
            TABLE.intOf("share.coordinator.threads", 1)
                    .atLeast(1)
                    .doc("The number of threads that run the share coordinator.");

    public static final Setting<Integer> SHARE_COORDINATOR_APPEND_LINGER_MS =
            TABLE.intOf("share.coordinator.append.linger.ms", -1)
                    .atLeast(-1)
                    .in(Unit.MILLISECONDS)
                    .noEffect(NoEffectReasons.NO_LINGER)
                    .doc(
                            "How long the share coordinator batches records before it writes"
                                    + " them; -1 adapts the wait to the load.");

    public static final Setting<Integer> SHARE_COORDINATOR_LOAD_BUFFER_SIZE =
            TABLE.intOf("share.coordinator.load.buffer.size", 5 * 1024 * 1024)
                    .atLeast(1)
                    .in(Unit.BYTES)
                    .high()
                    .doc(
                            "The amount of data read at a time when the share coordinator loads"
                                    + " a partition of the share state topic.");

    public static final Setting<Integer> SHARE_COORDINATOR_WRITE_TIMEOUT_MS =
            TABLE.intOf("share.coordinator.write.timeout.ms", 5000)
                    .atLeast(1)
                    .in(Unit.MILLISECONDS)
                    .high()
                    .doc(
                            "How long a write to the share state topic waits to be replicated"
                                    + " before it times out.");

    public static final Setting<Integer> SHARE_COORDINATOR_CACHED_BUFFER_MAX_BYTES =
            TABLE.intOf("share.coordinator.cached.buffer.max.bytes", 1_048_588)
                    .atLeast(524_288)
                    .in(Unit.BYTES)
                    .clusterWide()
                    .noEffect(NoEffectReasons.NO_CACHED_BUFFER)
                    .doc(
                            "The size of the largest write buffer that the share coordinator"
                                    + " keeps for reuse.");

    private ShareGroupSettings() {}
}
