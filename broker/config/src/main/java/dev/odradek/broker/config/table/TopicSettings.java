package dev.odradek.broker.config.table;

import dev.odradek.broker.config.setting.Bounds;
import dev.odradek.broker.config.setting.Scope;
import dev.odradek.broker.config.setting.Setting;
import dev.odradek.broker.config.setting.SettingTable;
import dev.odradek.broker.config.setting.Unit;
import dev.odradek.metadata.TopicMirror;
import dev.odradek.metadata.TopicRestore;
import dev.odradek.wire.record.RecordCursor;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Settings that an individual topic can override.
public final class TopicSettings {
    static final SettingTable TABLE = new SettingTable(Scope.TOPIC);

    public static final Setting<List<String>> CLEANUP_POLICY =
            TABLE.listOf("cleanup.policy", "delete")
                    .distinct("compact", "delete")
                    .orFrom("log.cleanup.policy")
                    .whenUnreadable(List.of())
                    .doc(
                            "How old records are removed: delete removes old segments, and"
                                    + " compact keeps the latest record of each key. Both can"
                                    + " be combined, and an empty list retains everything.");

    public static final Setting<String> COMPRESSION_TYPE =
            TABLE.stringOf("compression.type", "producer")
                    .oneOf("uncompressed", "zstd", "lz4", "snappy", "gzip", "producer")
                    .orFrom("compression.type")
                    .doc(
                            "The compression codec in which the broker stores record batches."
                                    + " The value producer keeps the codec that the producer"
                                    + " used.");

    public static final Setting<Integer> COMPRESSION_GZIP_LEVEL =
            TABLE.intOf("compression.gzip.level", -1)
                    .within(new Bounds.BetweenOr(1, 9, -1))
                    .orFrom("compression.gzip.level")
                    .doc(
                            "The compression level for batches that the broker compresses with"
                                    + " gzip; -1 selects the library's default.");

    public static final Setting<Integer> COMPRESSION_LZ4_LEVEL =
            TABLE.intOf("compression.lz4.level", 9)
                    .between(1, 17)
                    .orFrom("compression.lz4.level")
                    .doc(
                            "The compression level for batches that the broker compresses with"
                                    + " lz4.");

    public static final Setting<Integer> COMPRESSION_ZSTD_LEVEL =
            TABLE.intOf("compression.zstd.level", 3)
                    .between(-131072, 22)
                    .orFrom("compression.zstd.level")
                    .doc(
                            "The compression level for batches that the broker compresses with"
                                    + " zstd.");

    public static final Setting<Long> DELETE_RETENTION_MS =
            TABLE.longOf("delete.retention.ms", 86_400_000)
                    .atLeast(0)
                    .in(Unit.MILLISECONDS)
                    .orFrom("log.cleaner.delete.retention.ms")
                    .whenUnreadable(Long.MAX_VALUE)
                    .doc("How long a tombstone remains readable in a compacted topic.");

    public static final Setting<Boolean> DLQ_GROUP_ENABLE =
            TABLE.booleanOf("errors.deadletterqueue.group.enable", false)
                    .doc("Whether share groups may use this topic as their dead-letter topic.");

    public static final Setting<Long> FILE_DELETE_DELAY_MS =
            TABLE.longOf("file.delete.delay.ms", 60_000)
                    .atLeast(0)
                    .in(Unit.MILLISECONDS)
                    .orFrom("log.segment.delete.delay.ms")
                    .doc(
                            "How long the renamed files of a deleted segment stay on disk"
                                    + " before they are removed.");

    public static final Setting<Long> FLUSH_MESSAGES =
            TABLE.longOf("flush.messages", Long.MAX_VALUE)
                    .atLeast(1)
                    .orFrom("log.flush.interval.messages")
                    .doc(
                            "The number of records appended to a partition after which its log"
                                    + " is flushed to disk.");

    public static final Setting<Long> FLUSH_MS =
            TABLE.longOf("flush.ms", Long.MAX_VALUE)
                    .atLeast(0)
                    .in(Unit.MILLISECONDS)
                    .orFrom("log.flush.interval.ms")
                    .orFrom("log.flush.scheduler.interval.ms")
                    .doc(
                            "The maximum time that a record stays unflushed before its log is"
                                    + " flushed to disk.");

    public static final Setting<List<String>> FOLLOWER_REPLICATION_THROTTLED_REPLICAS =
            TABLE.listOf("follower.replication.throttled.replicas")
                    .within(new Bounds.ThrottledReplicas())
                    .doc(
                            "The replicas whose replication is throttled on the follower side,"
                                    + " as partition:broker pairs, or * for all replicas.");

    public static final Setting<List<String>> LEADER_REPLICATION_THROTTLED_REPLICAS =
            TABLE.listOf("leader.replication.throttled.replicas")
                    .within(new Bounds.ThrottledReplicas())
                    .doc(
                            "The replicas whose replication is throttled on the leader side, as"
                                    + " partition:broker pairs, or * for all replicas.");

    public static final Setting<Integer> INDEX_INTERVAL_BYTES =
            TABLE.intOf("index.interval.bytes", 4096)
                    .atLeast(0)
                    .in(Unit.BYTES)
                    .orFrom("log.index.interval.bytes")
                    .doc("The approximate number of log bytes between two index entries.");

    public static final Setting<@Nullable Integer> INTERNAL_SEGMENT_BYTES =
            TABLE.intOrNull("internal.segment.bytes")
                    .in(Unit.BYTES)
                    .internal()
                    .doc("Overrides segment.bytes and bypasses its minimum. For tests only.");

    public static final Setting<@Nullable String> MIRROR =
            TABLE.stringOrNull(TopicMirror.CONFIG)
                    .internal()
                    .doc(
                            "The state of a read-only mirror. Only odradek-mirror.sh sets and deletes it.");

    public static final Setting<@Nullable String> RESTORE =
            TABLE.stringOrNull(TopicRestore.CONFIG)
                    .internal()
                    .doc("The progress of odradek-restore.sh, which alone sets and deletes it.");

    public static final Setting<Long> LOCAL_RETENTION_BYTES =
            TABLE.longOf("local.retention.bytes", -2)
                    .atLeast(-2)
                    .in(Unit.BYTES)
                    .orFrom("log.local.retention.bytes")
                    .doc(
                            "The local size of a partition above which segments that were"
                                    + " copied to remote storage are deleted locally; -2 uses"
                                    + " retention.bytes.");

    public static final Setting<Long> LOCAL_RETENTION_MS =
            TABLE.longOf("local.retention.ms", -2)
                    .atLeast(-2)
                    .in(Unit.MILLISECONDS)
                    .orFrom("log.local.retention.ms")
                    .doc(
                            "How long segments that were copied to remote storage are also"
                                    + " retained locally; -2 uses retention.ms.");

    public static final Setting<Long> MAX_COMPACTION_LAG_MS =
            TABLE.longOf("max.compaction.lag.ms", Long.MAX_VALUE)
                    .atLeast(1)
                    .in(Unit.MILLISECONDS)
                    .orFrom("log.cleaner.max.compaction.lag.ms")
                    .whenUnreadable(Long.MAX_VALUE)
                    .doc(
                            "The age at which an uncompacted record makes its log eligible for"
                                    + " compaction, regardless of the dirty ratio.");

    public static final Setting<Integer> MAX_DECOMPRESSED_MESSAGE_BYTES =
            TABLE.intOf("max.decompressed.message.bytes", RecordCursor.RECORD_BYTES_MAX)
                    .between(1, RecordCursor.RECORD_BYTES_MAX)
                    .in(Unit.BYTES)
                    .orFrom("max.decompressed.message.bytes")
                    .doc(
                            "The maximum decompressed size of one record in a compressed batch."
                                    + " A larger record is rejected when produced; if it is"
                                    + " already stored, it makes compaction and offset lookups"
                                    + " by timestamp fail.");

    public static final Setting<Integer> MAX_MESSAGE_BYTES =
            TABLE.intOf("max.message.bytes", 1_048_588)
                    .atLeast(0)
                    .in(Unit.BYTES)
                    .orFrom("message.max.bytes")
                    .doc("The maximum size of a record batch, after compression.");

    public static final Setting<Long> MESSAGE_TIMESTAMP_AFTER_MAX_MS =
            TABLE.longOf("message.timestamp.after.max.ms", 3_600_000)
                    .atLeast(0)
                    .in(Unit.MILLISECONDS)
                    .orFrom("log.message.timestamp.after.max.ms")
                    .doc(
                            "How far a record's timestamp may be ahead of the broker's clock"
                                    + " before the record is rejected. Applies only to"
                                    + " CreateTime.");

    public static final Setting<Long> MESSAGE_TIMESTAMP_BEFORE_MAX_MS =
            TABLE.longOf("message.timestamp.before.max.ms", Long.MAX_VALUE)
                    .atLeast(0)
                    .in(Unit.MILLISECONDS)
                    .orFrom("log.message.timestamp.before.max.ms")
                    .doc(
                            "How far a record's timestamp may be behind the broker's clock"
                                    + " before the record is rejected. Applies only to"
                                    + " CreateTime.");

    public static final Setting<String> MESSAGE_TIMESTAMP_TYPE =
            TABLE.stringOf("message.timestamp.type", "CreateTime")
                    .oneOf("CreateTime", "LogAppendTime")
                    .orFrom("log.message.timestamp.type")
                    .doc(
                            "Whether records keep the producer's timestamp (CreateTime) or get"
                                    + " the time at which the broker appends them"
                                    + " (LogAppendTime).");

    public static final Setting<Double> MIN_CLEANABLE_DIRTY_RATIO =
            TABLE.doubleOf("min.cleanable.dirty.ratio", 0.5)
                    .between(0, 1)
                    .orFrom("log.cleaner.min.cleanable.ratio")
                    .doc(
                            "The fraction of a log that must be uncompacted before the cleaner"
                                    + " compacts it.");

    public static final Setting<Long> MIN_COMPACTION_LAG_MS =
            TABLE.longOf("min.compaction.lag.ms", 0)
                    .atLeast(0)
                    .in(Unit.MILLISECONDS)
                    .orFrom("log.cleaner.min.compaction.lag.ms")
                    .whenUnreadable(Long.MAX_VALUE)
                    .doc(
                            "The minimum age that a record must reach before it can be"
                                    + " compacted.");

    public static final Setting<Integer> MIN_INSYNC_REPLICAS =
            TABLE.intOf("min.insync.replicas", 1)
                    .atLeast(1)
                    .orFrom("min.insync.replicas")
                    .doc(
                            "The minimum ISR size that a partition needs to accept writes with"
                                    + " acks=all.");

    public static final Setting<Boolean> PREALLOCATE =
            TABLE.booleanOf("preallocate", false)
                    .orFrom("log.preallocate")
                    .doc(
                            "Whether disk space for the full segment size is preallocated when"
                                    + " a segment is created.");

    public static final Setting<Long> REMOTE_COPY_LAG_MS =
            TABLE.longOf("remote.copy.lag.ms", 0)
                    .atLeast(-1)
                    .in(Unit.MILLISECONDS)
                    .orFrom("log.remote.copy.lag.ms")
                    .doc(
                            "The age at which a rolled segment is copied to remote storage; -1 uses the local retention time.");

    public static final Setting<Long> REMOTE_COPY_LAG_BYTES =
            TABLE.longOf("remote.copy.lag.bytes", -1)
                    .atLeast(-1)
                    .in(Unit.BYTES)
                    .orFrom("log.remote.copy.lag.bytes")
                    .doc(
                            "The size of the newer local data at which a rolled segment is copied to remote storage; -1 uses the local retention size.");

    public static final Setting<Boolean> REMOTE_LOG_COPY_DISABLE =
            TABLE.booleanOf("remote.log.copy.disable", false)
                    .doc(
                            "Whether copying to remote storage is stopped while the existing"
                                    + " remote segments remain readable.");

    public static final Setting<Boolean> REMOTE_LOG_DELETE_ON_DISABLE =
            TABLE.booleanOf("remote.log.delete.on.disable", false)
                    .doc(
                            "Whether remote segments are deleted when tiered storage is"
                                    + " disabled for the topic.");

    public static final Setting<Boolean> REMOTE_STORAGE_ENABLE =
            TABLE.booleanOf("remote.storage.enable", false)
                    .doc(
                            "Whether tiered storage is enabled for this topic, so that rolled"
                                    + " segments are copied to remote storage.");

    public static final Setting<Long> RETENTION_BYTES =
            TABLE.longOf("retention.bytes", -1)
                    .in(Unit.BYTES)
                    .orFrom("log.retention.bytes")
                    .whenUnreadable(-1L)
                    .doc(
                            "The size of a partition above which its oldest segments are"
                                    + " deleted; -1 means no size limit.");

    public static final Setting<Long> RETENTION_MS =
            TABLE.longOf("retention.ms", 604_800_000)
                    .atLeast(-1)
                    .in(Unit.MILLISECONDS)
                    .orFrom("log.retention.ms")
                    .orFromMinutes("log.retention.minutes")
                    .orFromHours("log.retention.hours")
                    .whenUnreadable(-1L)
                    .doc(
                            "How long records are retained before their segment is deleted; -1"
                                    + " means no time limit.");

    public static final Setting<Integer> SEGMENT_BYTES =
            TABLE.intOf("segment.bytes", 1024 * 1024 * 1024)
                    .atLeast(1024 * 1024)
                    .in(Unit.BYTES)
                    .orFrom("log.segment.bytes")
                    .doc(
                            "The maximum size of a log segment. The log rolls to a new segment"
                                    + " when an append would exceed it.");

    public static final Setting<Integer> SEGMENT_INDEX_BYTES =
            TABLE.intOf("segment.index.bytes", 10 * 1024 * 1024)
                    .atLeast(4)
                    .in(Unit.BYTES)
                    .orFrom("log.index.size.max.bytes")
                    .doc(
                            "The maximum size of a segment's offset index or time index. The"
                                    + " segment is rolled when an index is full.");

    public static final Setting<Long> SEGMENT_JITTER_MS =
            TABLE.longOf("segment.jitter.ms", 0)
                    .atLeast(0)
                    .in(Unit.MILLISECONDS)
                    .orFrom("log.roll.jitter.ms")
                    .orFromHours("log.roll.jitter.hours")
                    .doc(
                            "The maximum random time subtracted from segment.ms, so that"
                                    + " segments do not all roll at once.");

    public static final Setting<Long> SEGMENT_MS =
            TABLE.longOf("segment.ms", 604_800_000)
                    .atLeast(1)
                    .in(Unit.MILLISECONDS)
                    .orFrom("log.roll.ms")
                    .orFromHours("log.roll.hours")
                    .doc(
                            "The age at which the active segment is rolled even if it is not"
                                    + " full.");

    public static final Setting<Boolean> UNCLEAN_LEADER_ELECTION_ENABLE =
            TABLE.booleanOf("unclean.leader.election.enable", false)
                    .orFrom("unclean.leader.election.enable")
                    .whenUnreadable(false)
                    .doc(
                            "Whether a replica outside the ISR may be elected leader when no"
                                    + " in-sync replica is available. Such an election can lose"
                                    + " records.");

    private TopicSettings() {}
}
