package dev.odradek.log.retain;

/// How long records, and afterwards their files, are retained.
///
/// @param enabled whether `cleanup.policy` includes `delete`
/// @param retentionMs `retention.ms`; -1 for no limit
/// @param retentionBytes `retention.bytes`; -1 for no limit
/// @param fileDeleteDelayMs `file.delete.delay.ms`
public record RetentionConfig(
        boolean enabled, long retentionMs, long retentionBytes, long fileDeleteDelayMs) {
    /// Kafka's defaults.
    public static final RetentionConfig DEFAULTS =
            new RetentionConfig(true, 7L * 24 * 60 * 60 * 1000, -1, 60_000);

    /// Retains records until they are deleted explicitly.
    public static final RetentionConfig FOREVER = new RetentionConfig(false, -1, -1, 60_000);

    public RetentionConfig withFileDeleteDelayMs(long other) {
        return new RetentionConfig(enabled, retentionMs, retentionBytes, other);
    }
}
