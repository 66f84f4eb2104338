package dev.odradek.base.time;

import java.util.concurrent.atomic.AtomicLong;

/// Limits the rate of a quantity, such as bytes or connections.
///
/// The only state is the time at which everything counted so far is paid off at the given rate.
/// After a quiet period, a limited amount is allowed at once (the burst). A caller that exceeds the
/// rate runs up a debt, which is the time that it must wait; the debt is capped.
///
/// Thread-safe and lock-free, because all clients of a node may share one quota.
public final class RateLimiter {
    private static final double NANOS_PER_SECOND = 1e9;
    private static final long NANOS_PER_MS = 1_000_000;

    /// Small enough that sums of a few such values do not overflow.
    private static final long NANOS_MAX = Long.MAX_VALUE / 4;

    private static final long NOTHING_COUNTED = Long.MIN_VALUE;

    private final long burstNanos;
    private final long debtNanosMax;
    private final AtomicLong paidOffNanos = new AtomicLong(NOTHING_COUNTED);

    /// @param burstMs the burst allowed after a quiet period, as the number of milliseconds in
    ///   which the rate would allow that amount
    /// @param debtMsMax the maximum wait, or Long.MAX_VALUE for no limit
    public RateLimiter(long burstMs, long debtMsMax) {
        this.burstNanos = nanos(burstMs);
        this.debtNanosMax = nanos(debtMsMax);
    }

    private static long nanos(long ms) {
        return Math.min(ms, NANOS_MAX / NANOS_PER_MS) * NANOS_PER_MS;
    }

    /// Counts `amount` even if it exceeds the rate. A negative amount is a refund.
    ///
    /// @param perSecond the current rate limit
    /// @param nowNanos [Clock#nanoTime]
    public void count(double amount, double perSecond, long nowNanos) {
        var _ = countWithin(Long.MAX_VALUE, nanos(amount, perSecond), nowNanos);
    }

    /// Counts `amount`, however large, if the debt is at most `debtMs`, and returns whether it did.
    public boolean countIfDebtAtMost(long debtMs, double amount, double perSecond, long nowNanos) {
        long costNanos = nanos(amount, perSecond);
        return countWithin(nanos(debtMs) + costNanos, costNanos, nowNanos);
    }

    /// Converts the amount that is not paid off yet to a new rate.
    ///
    /// @param debtMs the debt beyond which a lower rate does not prolong the wait
    public void changeRate(double fromPerSecond, double toPerSecond, long debtMs, long nowNanos) {
        paidOffNanos.updateAndGet(paidOff -> {
            long aheadNanos = aheadNanos(paidOff, nowNanos);
            double amount = (aheadNanos + burstNanos) / NANOS_PER_SECOND * fromPerSecond;
            long aheadNanosMax = Math.max(aheadNanos, Math.min(nanos(debtMs), debtNanosMax));
            return nowNanos + Math.min(nanos(amount, toPerSecond) - burstNanos, aheadNanosMax);
        });
    }

    /// Forgets everything that was counted.
    public void reset() {
        paidOffNanos.set(NOTHING_COUNTED);
    }

    /// Counts `amount` if the rate allows it now, and returns whether it did.
    public boolean tryCount(double amount, double perSecond, long nowNanos) {
        return countWithin(0, nanos(amount, perSecond), nowNanos);
    }

    /// Counts `costNanos` unless the total would be more than `aheadNanosMax` ahead of the rate.
    private boolean countWithin(long aheadNanosMax, long costNanos, long nowNanos) {
        while (true) {
            long paidOff = paidOffNanos.get();
            long aheadNanos = aheadNanos(paidOff, nowNanos) + costNanos;
            if (aheadNanos > aheadNanosMax) {
                return false;
            }
            if (paidOffNanos.compareAndSet(
                    paidOff, nowNanos + Math.min(aheadNanos, debtNanosMax))) {
                return true;
            }
        }
    }

    /// Returns the milliseconds, rounded up, until the rate allows `amount` more, or 0 if it does
    /// now.
    public long waitMs(double amount, double perSecond, long nowNanos) {
        long aheadNanos = aheadNanos(nowNanos) + nanos(amount, perSecond);
        return Math.ceilDiv(Math.max(0, aheadNanos), NANOS_PER_MS);
    }

    /// Returns the amount that could be counted now and paid off within `withinMs`, or 0 if the
    /// current debt takes longer.
    public double availableWithin(long withinMs, double perSecond, long nowNanos) {
        long leftNanos = withinMs * NANOS_PER_MS - aheadNanos(nowNanos);
        return Math.max(0, leftNanos) / NANOS_PER_SECOND * perSecond;
    }

    /// Whether the full burst is available again, so that past counts have no effect.
    public boolean isIdle(long nowNanos) {
        return aheadNanos(nowNanos) == -burstNanos;
    }

    /// Returns how far the counted amount is ahead of the rate. A negative value is the remaining
    /// burst.
    private long aheadNanos(long nowNanos) {
        return aheadNanos(paidOffNanos.get(), nowNanos);
    }

    private long aheadNanos(long paidOff, long nowNanos) {
        return paidOff == NOTHING_COUNTED ? -burstNanos : Math.max(paidOff - nowNanos, -burstNanos);
    }

    private static long nanos(double amount, double perSecond) {
        return (long) Math.min(amount / perSecond * NANOS_PER_SECOND, NANOS_MAX);
    }
}
