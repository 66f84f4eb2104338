package dev.odradek.broker.mirror.compare;

import org.jspecify.annotations.Nullable;

/// The settings of a [ClusterComparison].
///
/// @param isQuick whether each partition is only sampled
/// @param bytesPerSecond the limit for reading from each cluster, or 0 for no limit
/// @param timeoutMs how long a failed request is retried
/// @param settleMs how long a difference that a copier may be about to correct is examined again
/// @param keysMax the most keys of a compacted partition that are compared in one pass. Each takes
///   about 36 bytes
/// @param replicationFactor the factor that was chosen for the mirrors, or null for the source's
public record ComparisonOptions(
        boolean isQuick,
        long bytesPerSecond,
        long timeoutMs,
        long settleMs,
        int keysMax,
        @Nullable Short replicationFactor) {
    /// A stop repeats the whole comparison if a retry may help, so no difference is examined again.
    static final ComparisonOptions BEFORE_STOP =
            new ComparisonOptions(true, 0, 10_000, 0, Integer.MAX_VALUE, null);
}
