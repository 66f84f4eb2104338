package dev.odradek.broker.partition;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.time.RateLimiter;

/// Limits the rate at which replicas catch up to a base rate plus the write rate of their
/// partitions. Their lag therefore shrinks at the base rate, however fast they are written.
///
/// Each byte written earns a byte of credit. Credit is spent over about a second, by raising the
/// rate, so a burst of writes does not cause a burst of copying.
@OwnedBy("the monitor of its ReassignmentPace")
final class CopyBudget {
    /// The longest wait after one transfer. It guarantees progress if batches are large compared
    /// with the rate.
    static final long DEBT_MS_MAX = 10_000;

    /// Credit expires after one or two such periods. Otherwise a follower that was slow for hours
    /// would be unpaced once it recovers. The period outlasts the longest wait.
    static final long CREDIT_PERIOD_MS = 15_000;

    /// One transfer carries the bytes of this interval, unless it has to make up for lost time.
    private static final long INTERVAL_MS = 5;

    /// The longest delay that is made up for, such as the round trip to another region.
    private static final long BURST_MS = 100;

    /// Smaller transfers would cost more in requests than they gain in smoothness.
    private static final int TRANSFER_BYTES_MIN = 64 * 1024;

    private static final double CREDIT_SPENT_PER_SECOND = 1;
    private static final long NANOS_PER_MS = 1_000_000;

    private final long baseBytesPerSecond;
    private final RateLimiter limiter = new RateLimiter(BURST_MS, DEBT_MS_MAX);
    private double creditBytes;
    private double earnedInPeriodBytes;
    private long periodStartNanos;

    CopyBudget(long baseBytesPerSecond, long nowNanos) {
        this.baseBytesPerSecond = baseBytesPerSecond;
        this.periodStartNanos = nowNanos;
    }

    long baseBytesPerSecond() {
        return baseBytesPerSecond;
    }

    /// Returns the time until the next transfer may start, or 0.
    long waitMs(long nowNanos) {
        return limiter.waitMs(0, bytesPerSecond(), nowNanos);
    }

    /// Returns the size limit of a transfer that starts now.
    int transferBytesMax(long nowNanos) {
        double available = limiter.availableWithin(INTERVAL_MS, bytesPerSecond(), nowNanos);
        return Math.clamp((long) available, TRANSFER_BYTES_MIN, Integer.MAX_VALUE);
    }

    void onWritten(double sizeBytes, long nowNanos) {
        long periods = (nowNanos - periodStartNanos) / (CREDIT_PERIOD_MS * NANOS_PER_MS);
        if (periods > 0) {
            creditBytes = periods == 1 ? Math.min(creditBytes, earnedInPeriodBytes) : 0;
            earnedInPeriodBytes = 0;
            periodStartNanos = nowNanos;
        }
        creditBytes += sizeBytes;
        earnedInPeriodBytes += sizeBytes;
    }

    void onCopied(int sizeBytes, long nowNanos) {
        double rate = bytesPerSecond();
        limiter.count(sizeBytes, rate, nowNanos);
        double fromCredit = sizeBytes * (1 - baseBytesPerSecond / rate);
        creditBytes = Math.max(0, creditBytes - fromCredit);
    }

    private double bytesPerSecond() {
        return baseBytesPerSecond + creditBytes * CREDIT_SPENT_PER_SECOND;
    }
}
