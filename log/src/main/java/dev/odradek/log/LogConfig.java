package dev.odradek.log;

import dev.odradek.log.compact.CompactionConfig;
import dev.odradek.log.retain.RetentionConfig;
import dev.odradek.log.segment.SegmentConfig;

/// The topic configs that apply to a log, in Kafka's units, grouped by the component that uses
/// them. The log itself does not use `messages` and `replicas`: batch validation and the partition
/// leader read them from here. Source: Kafka 4.3.1 LogConfig.
///
/// @param segments for a compacted topic, the roll time is capped at the maximum compaction lag,
///   regardless of `segment.ms`
public record LogConfig(
        SegmentConfig segments,
        RetentionConfig retention,
        CompactionConfig compaction,
        FlushConfig flush,
        MessageConfig messages,
        ReplicaConfig replicas,
        TieringConfig tiering) {
    private static final LogConfig DEFAULTS =
            new LogConfig(
                    SegmentConfig.DEFAULTS,
                    RetentionConfig.DEFAULTS,
                    CompactionConfig.DEFAULTS,
                    FlushConfig.NEVER,
                    MessageConfig.DEFAULTS,
                    ReplicaConfig.DEFAULTS,
                    TieringConfig.DISABLED);

    public LogConfig {
        if (compaction.enabled() && compaction.lagMaxMs() < segments.segmentMs()) {
            segments = segments.withSegmentMs(compaction.lagMaxMs());
        }
    }

    /// Kafka's defaults.
    public static LogConfig defaults() {
        return DEFAULTS;
    }

    public LogConfig with(SegmentConfig other) {
        return new LogConfig(other, retention, compaction, flush, messages, replicas, tiering);
    }

    public LogConfig with(RetentionConfig other) {
        return new LogConfig(segments, other, compaction, flush, messages, replicas, tiering);
    }

    public LogConfig with(CompactionConfig other) {
        return new LogConfig(segments, retention, other, flush, messages, replicas, tiering);
    }

    public LogConfig with(FlushConfig other) {
        return new LogConfig(segments, retention, compaction, other, messages, replicas, tiering);
    }

    public LogConfig with(MessageConfig other) {
        return new LogConfig(segments, retention, compaction, flush, other, replicas, tiering);
    }

    public LogConfig with(ReplicaConfig other) {
        return new LogConfig(segments, retention, compaction, flush, messages, other, tiering);
    }

    public LogConfig with(TieringConfig other) {
        return new LogConfig(segments, retention, compaction, flush, messages, replicas, other);
    }
}
