package dev.odradek.broker.security.quota;

/// A client's quota of one kind, with what all who share it have used.
record Allowance(double perSecond, QuotaUse used) {
    /// Counts `amount`.
    ///
    /// @return how long to wait until the quota has made up for it, in ms
    int count(double amount, long nowNanos) {
        used.count(amount, perSecond, nowNanos);
        return waitMs(nowNanos);
    }

    /// How long to wait until nothing is used in advance any more, in ms.
    int waitMs(long nowNanos) {
        return (int) Math.min(Integer.MAX_VALUE, used.limiter().waitMs(0, perSecond, nowNanos));
    }

    /// How much can be used now so that the wait for it is no longer than `waitMs`.
    double room(long waitMs, long nowNanos) {
        return used.limiter().room(waitMs, perSecond, nowNanos);
    }
}
