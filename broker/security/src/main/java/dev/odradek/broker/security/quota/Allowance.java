package dev.odradek.broker.security.quota;

/// A client's quota of one kind, with the combined usage of all clients that share it.
record Allowance(double perSecond, QuotaUsage usage) {
    /// Records the use of `amount`.
    ///
    /// @return the throttle time that brings usage back within the quota, in ms
    int record(double amount, long nowNanos) {
        usage.record(amount, perSecond, nowNanos);
        return throttleTimeMs(nowNanos);
    }

    /// Returns the time until usage is back within the quota, in ms.
    int throttleTimeMs(long nowNanos) {
        return (int) Math.min(Integer.MAX_VALUE, usage.limiter().waitMs(0, perSecond, nowNanos));
    }

    /// Returns the amount that can be used now without a throttle time of more than
    /// `throttleTimeMs`.
    double available(long throttleTimeMs, long nowNanos) {
        return usage.limiter().availableWithin(throttleTimeMs, perSecond, nowNanos);
    }
}
