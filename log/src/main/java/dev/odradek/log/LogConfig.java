package dev.odradek.log;

import dev.odradek.log.compact.CompactionConfig;
import dev.odradek.log.retain.RetentionConfig;
import dev.odradek.log.segment.SegmentConfig;

/// The settings of a topic that its logs act on, in Kafka's units, by those who act on them. For
/// `messages` and `replicas` that is not the log itself: whoever checks batches before the append,
/// or leads the partition, reads them here. Source: Kafka 4.3.1 LogConfig.
///
/// @param segments those of a compacted topic roll early enough for its records to be compacted in
///   time, whatever `segment.ms` says
public record LogConfig(
        SegmentConfig segments,
        RetentionConfig retention,
        CompactionConfig compaction,
        FlushConfig flush,
        MessageConfig messages,
        ReplicaConfig replicas) {
    private static final LogConfig DEFAULTS =
            new LogConfig(
                    SegmentConfig.DEFAULTS,
                    RetentionConfig.DEFAULTS,
                    CompactionConfig.DEFAULTS,
                    FlushConfig.NEVER,
                    MessageConfig.DEFAULTS,
                    ReplicaConfig.DEFAULTS);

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
        return new LogConfig(other, retention, compaction, flush, messages, replicas);
    }

    public LogConfig with(RetentionConfig other) {
        return new LogConfig(segments, other, compaction, flush, messages, replicas);
    }

    public LogConfig with(CompactionConfig other) {
        return new LogConfig(segments, retention, other, flush, messages, replicas);
    }

    public LogConfig with(FlushConfig other) {
        return new LogConfig(segments, retention, compaction, other, messages, replicas);
    }

    public LogConfig with(MessageConfig other) {
        return new LogConfig(segments, retention, compaction, flush, other, replicas);
    }

    public LogConfig with(ReplicaConfig other) {
        return new LogConfig(segments, retention, compaction, flush, messages, other);
    }
}
