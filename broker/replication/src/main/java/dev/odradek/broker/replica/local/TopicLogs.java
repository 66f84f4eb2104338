package dev.odradek.broker.replica.local;

import dev.odradek.broker.config.TopicConfig;
import dev.odradek.broker.config.table.TopicSettings;
import dev.odradek.log.FlushConfig;
import dev.odradek.log.LogConfig;
import dev.odradek.log.MessageConfig;
import dev.odradek.log.ReplicaConfig;
import dev.odradek.log.compact.CompactionConfig;
import dev.odradek.log.retain.RetentionConfig;
import dev.odradek.log.segment.SegmentConfig;
import dev.odradek.wire.compress.Codec;
import dev.odradek.wire.compress.Compression;
import dev.odradek.wire.record.TimestampType;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Converts topic configs to log configs.
public final class TopicLogs {
    private TopicLogs() {}

    /// Returns the part of a topic's config that applies to its logs.
    public static LogConfig of(TopicConfig topic) {
        Integer internalSegmentBytes = topic.get(TopicSettings.INTERNAL_SEGMENT_BYTES);
        List<String> policies = topic.get(TopicSettings.CLEANUP_POLICY);
        return new LogConfig(
                new SegmentConfig(
                        internalSegmentBytes == null
                                ? topic.get(TopicSettings.SEGMENT_BYTES)
                                : internalSegmentBytes,
                        topic.get(TopicSettings.SEGMENT_MS),
                        Math.min(
                                topic.get(TopicSettings.SEGMENT_JITTER_MS),
                                topic.get(TopicSettings.SEGMENT_MS)),
                        topic.get(TopicSettings.SEGMENT_INDEX_BYTES),
                        topic.get(TopicSettings.INDEX_INTERVAL_BYTES),
                        topic.get(TopicSettings.PREALLOCATE)),
                new RetentionConfig(
                        policies.contains("delete"),
                        topic.get(TopicSettings.RETENTION_MS),
                        topic.get(TopicSettings.RETENTION_BYTES),
                        topic.get(TopicSettings.FILE_DELETE_DELAY_MS)),
                new CompactionConfig(
                        policies.contains("compact"),
                        topic.get(TopicSettings.DELETE_RETENTION_MS),
                        topic.get(TopicSettings.MIN_COMPACTION_LAG_MS),
                        topic.get(TopicSettings.MAX_COMPACTION_LAG_MS),
                        topic.get(TopicSettings.MIN_CLEANABLE_DIRTY_RATIO)),
                new FlushConfig(
                        topic.get(TopicSettings.FLUSH_MESSAGES), topic.get(TopicSettings.FLUSH_MS)),
                new MessageConfig(
                        topic.get(TopicSettings.MAX_MESSAGE_BYTES),
                        topic.get(TopicSettings.MAX_DECOMPRESSED_MESSAGE_BYTES),
                        topic.get(TopicSettings.MESSAGE_TIMESTAMP_TYPE).equals("LogAppendTime")
                                ? TimestampType.LOG_APPEND_TIME
                                : TimestampType.CREATE_TIME,
                        topic.get(TopicSettings.MESSAGE_TIMESTAMP_BEFORE_MAX_MS),
                        topic.get(TopicSettings.MESSAGE_TIMESTAMP_AFTER_MAX_MS),
                        codec(topic)),
                new ReplicaConfig(
                        topic.get(TopicSettings.MIN_INSYNC_REPLICAS),
                        topic.get(TopicSettings.UNCLEAN_LEADER_ELECTION_ENABLE)));
    }

    private static @Nullable Codec codec(TopicConfig topic) {
        return switch (topic.get(TopicSettings.COMPRESSION_TYPE)) {
            case "producer" -> null;
            case "uncompressed" -> Codec.NONE;
            case "gzip" ->
                    new Codec(Compression.GZIP, topic.get(TopicSettings.COMPRESSION_GZIP_LEVEL));
            case "lz4" ->
                    new Codec(Compression.LZ4, topic.get(TopicSettings.COMPRESSION_LZ4_LEVEL));
            case "zstd" ->
                    new Codec(Compression.ZSTD, topic.get(TopicSettings.COMPRESSION_ZSTD_LEVEL));
            case "snappy" -> Codec.of(Compression.SNAPPY);
            case String other ->
                    throw new IllegalArgumentException("Unknown compression.type " + other);
        };
    }
}
