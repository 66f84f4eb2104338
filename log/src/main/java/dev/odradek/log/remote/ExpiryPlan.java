package dev.odradek.log.remote;

import java.util.ArrayList;
import java.util.List;

/// The result of applying `retention.ms` and `retention.bytes` to the tiered part of a log.
///
/// Sizes are lower bounds: only complete counted segments that do not overlap are added up. The log
/// may therefore stay a little larger than the limit, but never loses a record that it must retain.
///
/// @param startOffset the new log start offset; the current one if nothing has expired
/// @param nextExpiryMs the time in epoch ms at which the next segment expires, or [#NEVER]
/// @param nextExpiryBytes the size of the untiered records at which the next segment may expire, or
///   [#NEVER]
public record ExpiryPlan(long startOffset, long nextExpiryMs, long nextExpiryBytes) {
    public static final long NEVER = Long.MAX_VALUE;

    /// @param ms negative for no limit
    /// @param bytes negative for no limit
    public record Limits(long ms, long bytes) {}

    /// Costs O(n log n) if the log is near its size limit, and otherwise O(log n) for each expired
    /// segment.
    ///
    /// @param lastTieredOffset from [TierCoverage#lastTieredOffset]
    /// @param untieredBytes the size of the local segments that start after `lastTieredOffset`
    public static ExpiryPlan of(
            TierCoverage log,
            long lastTieredOffset,
            long untieredBytes,
            Limits limits,
            long nowMs) {
        long lastOffset = Math.max(lastTieredOffset, log.localStartOffset() - 1);
        ExpiryPlan bySize = bySize(log, lastOffset, untieredBytes, limits.bytes());
        long start = bySize.startOffset;
        if (limits.ms() >= 0) {
            for (CountedSegment counted : log.segments().from(start, log.epochs())) {
                if (counted.lastOffset() > lastOffset) {
                    break;
                }
                long expiryMs = expiryMs(counted.segment(), limits.ms());
                if (counted.startOffset() > start) {
                    // The timestamps in a gap are unknown, but its records are older than this
                    // copy.
                    expiryMs =
                            Math.max(
                                    expiryMs,
                                    expiryMs(counted.segment().eventTimestampMs(), limits.ms()));
                }
                if (expiryMs > nowMs) {
                    return new ExpiryPlan(start, expiryMs, bySize.nextExpiryBytes);
                }
                start = counted.lastOffset() + 1;
            }
        }
        return new ExpiryPlan(start, NEVER, bySize.nextExpiryBytes);
    }

    /// Returns the time at which a segment expires. One without timestamps is as old as its copy.
    ///
    /// @param retentionMs negative for no limit
    public static long expiryMs(RemoteSegment segment, long retentionMs) {
        long timestampMs =
                segment.maxTimestampMs() >= 0
                        ? segment.maxTimestampMs()
                        : Math.max(0, segment.eventTimestampMs());
        return expiryMs(timestampMs, retentionMs);
    }

    private static long expiryMs(long timestampMs, long retentionMs) {
        return retentionMs < 0 || timestampMs > NEVER - retentionMs
                ? NEVER
                : timestampMs + retentionMs;
    }

    /// A segment expires if the records after it reach the limit on their own.
    private static ExpiryPlan bySize(
            TierCoverage log, long lastOffset, long untieredBytes, long limitBytes) {
        if (limitBytes < 0) {
            return new ExpiryPlan(log.startOffset(), NEVER, NEVER);
        }
        long unusedBytes = limitBytes - log.segments().sizeBytes();
        if (untieredBytes < unusedBytes) {
            return new ExpiryPlan(log.startOffset(), NEVER, unusedBytes);
        }
        List<CountedSegment> chain = new ArrayList<>();
        for (CountedSegment counted : log.segments().from(log.startOffset(), log.epochs())) {
            if (counted.lastOffset() > lastOffset) {
                break;
            }
            chain.add(counted);
        }
        long remoteBytes = 0;
        long countedFrom = lastOffset + 1;
        long nextExpiryBytes = NEVER;
        for (CountedSegment counted : chain.reversed()) {
            if (counted.lastOffset() >= countedFrom) {
                continue;
            }
            if (untieredBytes >= limitBytes - remoteBytes) {
                return new ExpiryPlan(counted.lastOffset() + 1, NEVER, nextExpiryBytes);
            }
            nextExpiryBytes = limitBytes - remoteBytes;
            if (counted.isComplete()) {
                remoteBytes += counted.segment().sizeBytes();
                countedFrom = counted.startOffset();
            }
        }
        return new ExpiryPlan(log.startOffset(), NEVER, nextExpiryBytes);
    }
}
