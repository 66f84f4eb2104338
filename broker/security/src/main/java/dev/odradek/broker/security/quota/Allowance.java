package dev.odradek.broker.security.quota;

import dev.odradek.base.time.RateLimiter;

/// A client's quota of one kind, with the combined usage of all clients that share it.
record Allowance(double perSecond, QuotaUsage usage) {
    /// Records the use of `amount`.
    ///
    /// @return the throttle time that brings usage back within the quota, in ms
    int record(double amount, long nowNanos) {
        count(amount, nowNanos);
        usage.onUsed(amount, nowNanos);
        return throttleTimeMs(nowNanos);
    }

    /// Counts `amount` toward the quota, but not in the metrics. A negative amount is a refund.
    void count(double amount, long nowNanos) {
        limiter(nowNanos).count(amount, perSecond, nowNanos);
    }

    /// Like [#count], unless the throttle time already exceeds `throttleTimeMs`.
    boolean tryCount(double amount, long throttleTimeMs, long nowNanos) {
        return limiter(nowNanos).countIfDebtAtMost(throttleTimeMs, amount, perSecond, nowNanos);
    }

    /// Returns the time until usage is back within the quota, in ms.
    int throttleTimeMs(long nowNanos) {
        return (int) Math.min(Integer.MAX_VALUE, limiter(nowNanos).waitMs(0, perSecond, nowNanos));
    }

    /// Returns the amount that can be used now without a throttle time of more than
    /// `throttleTimeMs`.
    double available(long throttleTimeMs, long nowNanos) {
        return limiter(nowNanos).availableWithin(throttleTimeMs, perSecond, nowNanos);
    }

    private RateLimiter limiter(long nowNanos) {
        return usage.limiter(perSecond, nowNanos);
    }
}
