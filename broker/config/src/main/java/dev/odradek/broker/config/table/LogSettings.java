package dev.odradek.broker.config.table;

import dev.odradek.broker.config.setting.Bounds;
import dev.odradek.broker.config.setting.Scope;
import dev.odradek.broker.config.setting.Setting;
import dev.odradek.broker.config.setting.SettingTable;
import dev.odradek.broker.config.setting.Unit;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Settings for partition logs: directories, segment rolling, retention and flushing.
public final class LogSettings {
    static final SettingTable TABLE = new SettingTable(Scope.BROKER);

    public static final Setting<List<String>> LOG_DIR =
            TABLE.listOf("log.dir", "/tmp/kafka-logs")
                    .distinctNonEmpty()
                    .high()
                    .doc(
                            "The directory for partition logs. Used only if log.dirs is not"
                                    + " set.");

    public static final Setting<@Nullable List<String>> LOG_DIRS =
            TABLE.listOrNull("log.dirs")
                    .distinctNonEmpty()
                    .high()
                    .doc("The directories for partition logs, ideally one per disk.");

    public static final Setting<List<String>> CORDONED_LOG_DIRS =
            TABLE.listOf("cordoned.log.dirs")
                    .distinct()
                    .perBroker()
                    .doc(
                            "The log directories in which no new replicas are placed; * cordons"
                                    + " all of them.");

    public static final Setting<Integer> NUM_PARTITIONS =
            TABLE.intOf("num.partitions", 1)
                    .atLeast(1)
                    .doc("The partition count for topics that are created without one.");

    public static final Setting<Boolean> AUTO_CREATE_TOPICS_ENABLE =
            TABLE.booleanOf("auto.create.topics.enable", true)
                    .high()
                    .doc(
                            "Whether a topic is created automatically when a client requests"
                                    + " metadata for a topic that does not exist.");

    public static final Setting<Integer> MIN_INSYNC_REPLICAS =
            TABLE.intOf("min.insync.replicas", 1)
                    .atLeast(1)
                    .clusterWide()
                    .high()
                    .doc(
                            "The minimum ISR size that a partition needs to accept writes with"
                                    + " acks=all.");

    public static final Setting<String> COMPRESSION_TYPE =
            TABLE.stringOf("compression.type", "producer")
                    .oneOf("uncompressed", "zstd", "lz4", "snappy", "gzip", "producer")
                    .clusterWide()
                    .high()
                    .doc(
                            "The compression codec in which the broker stores record batches."
                                    + " The value producer keeps the codec that the producer"
                                    + " used.");

    public static final Setting<Integer> COMPRESSION_GZIP_LEVEL =
            TABLE.intOf("compression.gzip.level", -1)
                    .within(new Bounds.BetweenOr(1, 9, -1))
                    .clusterWide()
                    .doc(
                            "The compression level for batches that the broker compresses with"
                                    + " gzip; -1 selects the library's default.");

    public static final Setting<Integer> COMPRESSION_LZ4_LEVEL =
            TABLE.intOf("compression.lz4.level", 9)
                    .between(1, 17)
                    .clusterWide()
                    .doc(
                            "The compression level for batches that the broker compresses with"
                                    + " lz4.");

    public static final Setting<Integer> COMPRESSION_ZSTD_LEVEL =
            TABLE.intOf("compression.zstd.level", 3)
                    .between(-131072, 22)
                    .clusterWide()
                    .doc(
                            "The compression level for batches that the broker compresses with"
                                    + " zstd.");

    public static final Setting<Integer> LOG_SEGMENT_BYTES =
            TABLE.intOf("log.segment.bytes", 1024 * 1024 * 1024)
                    .atLeast(1024 * 1024)
                    .in(Unit.BYTES)
                    .clusterWide()
                    .high()
                    .doc(
                            "The maximum size of a log segment. The log rolls to a new segment"
                                    + " when an append would exceed it.");

    public static final Setting<Long> LOG_SEGMENT_DELETE_DELAY_MS =
            TABLE.longOf("log.segment.delete.delay.ms", 60_000)
                    .atLeast(0)
                    .in(Unit.MILLISECONDS)
                    .clusterWide()
                    .high()
                    .doc(
                            "How long the renamed files of a deleted segment stay on disk"
                                    + " before they are removed.");

    public static final Setting<@Nullable Long> LOG_ROLL_MS =
            TABLE.longOrNull("log.roll.ms")
                    .in(Unit.MILLISECONDS)
                    .clusterWide()
                    .high()
                    .doc(
                            "The age at which the active segment is rolled even if it is not"
                                    + " full. If not set, log.roll.hours applies.");

    public static final Setting<Integer> LOG_ROLL_HOURS =
            TABLE.intOf("log.roll.hours", 168)
                    .atLeast(1)
                    .in(Unit.HOURS)
                    .high()
                    .doc(
                            "The age in hours at which the active segment is rolled. Used only"
                                    + " if log.roll.ms is not set.");

    public static final Setting<@Nullable Long> LOG_ROLL_JITTER_MS =
            TABLE.longOrNull("log.roll.jitter.ms")
                    .in(Unit.MILLISECONDS)
                    .clusterWide()
                    .high()
                    .doc(
                            "The maximum random time subtracted from the roll age, so that"
                                    + " segments do not all roll at once. If not set,"
                                    + " log.roll.jitter.hours applies.");

    public static final Setting<Integer> LOG_ROLL_JITTER_HOURS =
            TABLE.intOf("log.roll.jitter.hours", 0)
                    .atLeast(0)
                    .in(Unit.HOURS)
                    .high()
                    .doc(
                            "The maximum random time in hours subtracted from the roll age."
                                    + " Used only if log.roll.jitter.ms is not set.");

    public static final Setting<@Nullable Long> LOG_RETENTION_MS =
            TABLE.longOrNull("log.retention.ms")
                    .in(Unit.MILLISECONDS)
                    .clusterWide()
                    .high()
                    .whenUnreadable(-1L)
                    .doc(
                            "How long records are retained before their segment is deleted; -1"
                                    + " means no time limit. If not set, log.retention.minutes"
                                    + " applies.");

    public static final Setting<@Nullable Integer> LOG_RETENTION_MINUTES =
            TABLE.intOrNull("log.retention.minutes")
                    .in(Unit.MINUTES)
                    .high()
                    .doc(
                            "The retention time in minutes. Used only if log.retention.ms is"
                                    + " not set, and takes precedence over log.retention.hours.");

    public static final Setting<Integer> LOG_RETENTION_HOURS =
            TABLE.intOf("log.retention.hours", 168)
                    .in(Unit.HOURS)
                    .high()
                    .doc(
                            "The retention time in hours. Used only if neither log.retention.ms"
                                    + " nor log.retention.minutes is set.");

    public static final Setting<Long> LOG_RETENTION_BYTES =
            TABLE.longOf("log.retention.bytes", -1)
                    .in(Unit.BYTES)
                    .clusterWide()
                    .high()
                    .whenUnreadable(-1L)
                    .doc(
                            "The size of a partition above which its oldest segments are"
                                    + " deleted; -1 means no size limit.");

    public static final Setting<Long> LOG_RETENTION_CHECK_INTERVAL_MS =
            TABLE.longOf("log.retention.check.interval.ms", 300_000)
                    .atLeast(1)
                    .in(Unit.MILLISECONDS)
                    .doc(
                            "How often the broker checks logs for segments that retention can"
                                    + " delete.");

    public static final Setting<List<String>> LOG_CLEANUP_POLICY =
            TABLE.listOf("log.cleanup.policy", "delete")
                    .distinct("compact", "delete")
                    .clusterWide()
                    .whenUnreadable(List.of())
                    .doc(
                            "The default cleanup policy for topics: delete removes old"
                                    + " segments, and compact keeps the latest record of each"
                                    + " key. Both can be combined, and an empty list retains"
                                    + " everything.");

    public static final Setting<Integer> LOG_INDEX_SIZE_MAX_BYTES =
            TABLE.intOf("log.index.size.max.bytes", 10 * 1024 * 1024)
                    .atLeast(4)
                    .in(Unit.BYTES)
                    .clusterWide()
                    .doc(
                            "The maximum size of a segment's offset index or time index. The"
                                    + " segment is rolled when an index is full.");

    public static final Setting<Integer> LOG_INDEX_INTERVAL_BYTES =
            TABLE.intOf("log.index.interval.bytes", 4096)
                    .atLeast(0)
                    .in(Unit.BYTES)
                    .clusterWide()
                    .doc("The approximate number of log bytes between two index entries.");

    public static final Setting<Long> LOG_FLUSH_INTERVAL_MESSAGES =
            TABLE.longOf("log.flush.interval.messages", Long.MAX_VALUE)
                    .atLeast(1)
                    .clusterWide()
                    .high()
                    .doc(
                            "The number of records appended to a partition after which its log"
                                    + " is flushed to disk.");

    public static final Setting<@Nullable Long> LOG_FLUSH_INTERVAL_MS =
            TABLE.longOrNull("log.flush.interval.ms")
                    .in(Unit.MILLISECONDS)
                    .clusterWide()
                    .high()
                    .doc(
                            "The maximum time that a record stays unflushed before its log is"
                                    + " flushed to disk. If not set,"
                                    + " log.flush.scheduler.interval.ms applies.");

    public static final Setting<Long> LOG_FLUSH_SCHEDULER_INTERVAL_MS =
            TABLE.longOf("log.flush.scheduler.interval.ms", Long.MAX_VALUE)
                    .whenNotPositive(1_000L)
                    .in(Unit.MILLISECONDS)
                    .high()
                    .doc(
                            "How often the broker checks for logs that are due to be flushed to"
                                    + " disk.");

    public static final Setting<Integer> LOG_FLUSH_OFFSET_CHECKPOINT_INTERVAL_MS =
            TABLE.intOf("log.flush.offset.checkpoint.interval.ms", 60_000)
                    .atLeast(0)
                    .whenNotPositive(1_000)
                    .in(Unit.MILLISECONDS)
                    .high()
                    .doc(
                            "How often the recovery point of each log is written to the"
                                    + " checkpoint file.");

    public static final Setting<Integer> LOG_FLUSH_START_OFFSET_CHECKPOINT_INTERVAL_MS =
            TABLE.intOf("log.flush.start.offset.checkpoint.interval.ms", 60_000)
                    .atLeast(0)
                    .whenNotPositive(1_000)
                    .in(Unit.MILLISECONDS)
                    .high()
                    .doc(
                            "How often the log start offset of each log is written to the"
                                    + " checkpoint file.");

    public static final Setting<Boolean> LOG_PREALLOCATE =
            TABLE.booleanOf("log.preallocate", false)
                    .clusterWide()
                    .doc(
                            "Whether disk space for the full segment size is preallocated when"
                                    + " a segment is created.");

    public static final Setting<Integer> NUM_RECOVERY_THREADS_PER_DATA_DIR =
            TABLE.intOf("num.recovery.threads.per.data.dir", 2)
                    .atLeast(1)
                    .clusterWide()
                    .high()
                    .doc(
                            "The number of threads per log directory that load and recover logs"
                                    + " at startup and flush them at shutdown.");

    public static final Setting<@Nullable Integer> NUM_REPLICA_ALTER_LOG_DIRS_THREADS =
            TABLE.intOrNull("num.replica.alter.log.dirs.threads")
                    .high()
                    .whenNotPositive(1)
                    .doc(
                            "The number of threads that move replicas between log directories."
                                    + " If not set, there is one per log directory.");

    public static final Setting<String> LOG_MESSAGE_TIMESTAMP_TYPE =
            TABLE.stringOf("log.message.timestamp.type", "CreateTime")
                    .oneOf("CreateTime", "LogAppendTime")
                    .clusterWide()
                    .doc(
                            "Whether records keep the producer's timestamp (CreateTime) or get"
                                    + " the time at which the broker appends them"
                                    + " (LogAppendTime).");

    public static final Setting<Long> LOG_MESSAGE_TIMESTAMP_BEFORE_MAX_MS =
            TABLE.longOf("log.message.timestamp.before.max.ms", Long.MAX_VALUE)
                    .atLeast(0)
                    .in(Unit.MILLISECONDS)
                    .clusterWide()
                    .doc(
                            "How far a record's timestamp may be behind the broker's clock"
                                    + " before the record is rejected. Applies only to"
                                    + " CreateTime.");

    public static final Setting<Long> LOG_MESSAGE_TIMESTAMP_AFTER_MAX_MS =
            TABLE.longOf("log.message.timestamp.after.max.ms", 3_600_000)
                    .atLeast(0)
                    .in(Unit.MILLISECONDS)
                    .clusterWide()
                    .doc(
                            "How far a record's timestamp may be ahead of the broker's clock"
                                    + " before the record is rejected. Applies only to"
                                    + " CreateTime.");

    public static final Setting<Long> LOG_DIR_FAILURE_TIMEOUT_MS =
            TABLE.longOf("log.dir.failure.timeout.ms", 30_000)
                    .atLeast(1)
                    .in(Unit.MILLISECONDS)
                    .low()
                    .doc(
                            "How long a log directory may stall before replicas on other"
                                    + " brokers take over its partitions. A broker that cannot"
                                    + " report a failed directory to the controller within this"
                                    + " time shuts down.");

    public static final Setting<Long> LOG_INITIAL_TASK_DELAY_MS =
            TABLE.longOf("log.initial.task.delay.ms", 30_000)
                    .atLeast(0)
                    .in(Unit.MILLISECONDS)
                    .low()
                    .internal()
                    .doc(
                            "The delay after startup before periodic log tasks, such as"
                                    + " retention, first run.");

    public static final Setting<Integer> PRODUCER_ID_EXPIRATION_MS =
            TABLE.intOf("producer.id.expiration.ms", 86_400_000)
                    .atLeast(1)
                    .in(Unit.MILLISECONDS)
                    .clusterWide()
                    .low()
                    .doc(
                            "How long a partition keeps the state of an idempotent producer"
                                    + " after its last write.");

    public static final Setting<Integer> PRODUCER_ID_EXPIRATION_CHECK_INTERVAL_MS =
            TABLE.intOf("producer.id.expiration.check.interval.ms", 600_000)
                    .atLeast(1)
                    .in(Unit.MILLISECONDS)
                    .low()
                    .internal()
                    .doc("How often the broker checks for expired producer IDs.");

    private LogSettings() {}
}
