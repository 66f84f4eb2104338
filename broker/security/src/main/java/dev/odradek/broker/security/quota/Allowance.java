package dev.odradek.broker.security.quota;

/// A client's quota of one kind, with the combined usage of all clients that share it.
record Allowance(double perSecond, QuotaUse used) {
    /// Records the use of `amount`.
    ///
    /// @return the throttle time that brings usage back within the quota, in ms
    int count(double amount, long nowNanos) {
        used.count(amount, perSecond, nowNanos);
        return waitMs(nowNanos);
    }

    /// Returns the time until usage is back within the quota, in ms.
    int waitMs(long nowNanos) {
        return (int) Math.min(Integer.MAX_VALUE, used.limiter().waitMs(0, perSecond, nowNanos));
    }

    /// Returns the amount that can be used now without a throttle time of more than `waitMs`.
    double room(long waitMs, long nowNanos) {
        return used.limiter().room(waitMs, perSecond, nowNanos);
    }
}
