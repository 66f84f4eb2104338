package dev.odradek.broker.security.quota;

import dev.odradek.base.measure.Meter;
import dev.odradek.base.time.Clock;
import dev.odradek.base.time.RateLimiter;

/// What all clients have used of a quota that they share.
///
/// Threads: any.
final class QuotaUse {
    /// Meters count whole numbers, and a request takes a small part of a percent.
    private static final double FINE = 1e6;

    private final RateLimiter limiter;
    private final Meter meter;
    private final double unit;

    QuotaUse(QuotaKind kind, RateLimiter limiter, Clock clock) {
        this.limiter = limiter;
        this.meter = new Meter(kind.key(), clock);
        this.unit = kind == QuotaKind.REQUEST ? FINE : 1;
    }

    RateLimiter limiter() {
        return limiter;
    }

    void count(double amount, double perSecond, long nowNanos) {
        limiter.count(amount, perSecond, nowNanos);
        meter.mark(Math.round(amount * unit), nowNanos);
    }

    /// How much was used in a second, over the last minute.
    double perSecond() {
        return meter.perSecondInMinute() / unit;
    }
}
