package dev.odradek.log.compact;

/// The topic configs that control when a log is compacted and what is retained.
///
/// @param enabled whether `cleanup.policy` includes `compact`
/// @param deleteRetentionMs `delete.retention.ms`
/// @param lagMinMs `min.compaction.lag.ms`
/// @param lagMaxMs `max.compaction.lag.ms`
/// @param dirtyRatioMin `min.cleanable.dirty.ratio`
public record CompactionConfig(
        boolean enabled,
        long deleteRetentionMs,
        long lagMinMs,
        long lagMaxMs,
        double dirtyRatioMin) {
    /// Kafka's defaults.
    public static final CompactionConfig DEFAULTS =
            new CompactionConfig(false, 24L * 60 * 60 * 1000, 0, Long.MAX_VALUE, 0.5);
}
