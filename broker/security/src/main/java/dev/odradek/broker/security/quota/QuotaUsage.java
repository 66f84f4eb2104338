package dev.odradek.broker.security.quota;

import dev.odradek.base.measure.Meter;
import dev.odradek.base.time.Clock;
import dev.odradek.base.time.RateLimiter;

/// The combined usage of the clients that share a quota. Thread-safe.
final class QuotaUsage {
    /// Scales request percentages, because meters count integers and a request uses a small
    /// fraction of a percent.
    private static final double PERCENT_SCALE = 1e6;

    private final RateLimiter limiter;
    private final Meter meter;
    private final double unit;

    QuotaUsage(QuotaKind kind, RateLimiter limiter, Clock clock) {
        this.limiter = limiter;
        this.meter = new Meter(kind.key(), clock);
        this.unit = kind == QuotaKind.REQUEST ? PERCENT_SCALE : 1;
    }

    RateLimiter limiter() {
        return limiter;
    }

    void record(double amount, double perSecond, long nowNanos) {
        limiter.count(amount, perSecond, nowNanos);
        meter.mark(Math.round(amount * unit), nowNanos);
    }

    /// Returns the usage per second, averaged over the last minute.
    double perSecond() {
        return meter.oneMinuteRate() / unit;
    }
}
