package dev.odradek.broker.replica.local;

import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.TopicConfig;
import dev.odradek.broker.config.table.TieredStorageSettings;
import dev.odradek.broker.config.table.TopicSettings;
import dev.odradek.log.FlushConfig;
import dev.odradek.log.LogConfig;
import dev.odradek.log.MessageConfig;
import dev.odradek.log.ReplicaConfig;
import dev.odradek.log.TieringConfig;
import dev.odradek.log.compact.CompactionConfig;
import dev.odradek.log.retain.RetentionConfig;
import dev.odradek.log.segment.SegmentConfig;
import dev.odradek.metadata.TopicMirror;
import dev.odradek.wire.InternalTopics;
import dev.odradek.wire.compress.Codec;
import dev.odradek.wire.compress.Compression;
import dev.odradek.wire.record.TimestampType;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Converts topic configs to log configs.
public final class TopicLogs {
    // The value of `local.retention.*` that stands for `retention.*`.
    private static final long AS_RETENTION = -2;
    // The value of `remote.copy.lag.*` that stands for `local.retention.*`.
    private static final long AS_LOCAL_RETENTION = -1;

    private TopicLogs() {}

    /// Returns the config with which logs are loaded, before the topic configs are known.
    static LogConfig beforeMetadata(BrokerConfig broker) {
        LogConfig defaults = of(TopicConfig.of(broker, Map.of()));
        return hasTiering(broker) ? defaults.with(TieringConfig.UNKNOWN) : defaults;
    }

    /// Returns the part of a topic's config that applies to its logs on this broker.
    public static LogConfig of(BrokerConfig broker, String name, TopicConfig topic) {
        boolean mayBeTiered =
                hasTiering(broker)
                        && !InternalTopics.isInternal(name)
                        && !name.equals(InternalTopics.REMOTE_LOG_METADATA);
        String mirror = topic.get(TopicSettings.MIRROR);
        LogConfig config =
                of(mirror == null ? topic : mirrored(broker, topic, TopicMirror.parse(mirror)));
        return mayBeTiered ? config.with(tiering(topic)) : config;
    }

    /// Returns the settings for the logs of a mirror. They have no retention, because their start
    /// follows the source's, and a halted mirror may be the only copy. They have the true size
    /// limit, from which the cleaner derives how much it may decompress.
    private static TopicConfig mirrored(
            BrokerConfig broker, TopicConfig topic, @Nullable TopicMirror mirror) {
        var overrides = new HashMap<>(topic.overrides());
        overrides.put(TopicSettings.RETENTION_MS.name(), "-1");
        overrides.put(TopicSettings.RETENTION_BYTES.name(), "-1");
        if (mirror != null) {
            int bytes = mirror.maxMessageBytes();
            overrides.compute(
                    TopicMirror.SIZE_LIMIT,
                    (_, _) ->
                            bytes == TopicMirror.DEFAULT_SIZE_LIMIT
                                    ? null
                                    : Integer.toString(bytes));
        }
        return TopicConfig.of(broker, overrides);
    }

    private static boolean hasTiering(BrokerConfig broker) {
        return broker.get(TieredStorageSettings.REMOTE_LOG_STORAGE_SYSTEM_ENABLE);
    }

    private static TieringConfig tiering(TopicConfig topic) {
        long localMs =
                resolve(
                        topic.get(TopicSettings.LOCAL_RETENTION_MS),
                        AS_RETENTION,
                        topic.get(TopicSettings.RETENTION_MS));
        long localBytes =
                resolve(
                        topic.get(TopicSettings.LOCAL_RETENTION_BYTES),
                        AS_RETENTION,
                        topic.get(TopicSettings.RETENTION_BYTES));
        return new TieringConfig(
                topic.get(TopicSettings.REMOTE_STORAGE_ENABLE),
                // A change of the broker's `log.cleanup.policy` can make a tiered topic compacted.
                // That stops copying, but must not give up the records that are already remote.
                topic.get(TopicSettings.REMOTE_LOG_COPY_DISABLE) || topic.isCompacted(),
                topic.get(TopicSettings.REMOTE_LOG_DELETE_ON_DISABLE),
                localMs,
                localBytes,
                resolve(topic.get(TopicSettings.REMOTE_COPY_LAG_MS), AS_LOCAL_RETENTION, localMs),
                resolve(
                        topic.get(TopicSettings.REMOTE_COPY_LAG_BYTES),
                        AS_LOCAL_RETENTION,
                        localBytes));
    }

    /// Returns `value`, or `referenced` if the value is the `reference` to it. Every negative
    /// result means "no limit", and is returned as -1.
    private static long resolve(long value, long reference, long referenced) {
        return Math.max(-1, value == reference ? referenced : value);
    }

    /// Returns the part of a topic's config that applies to its logs, without tiered storage.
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
                        topic.get(TopicSettings.UNCLEAN_LEADER_ELECTION_ENABLE)),
                TieringConfig.DISABLED);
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
