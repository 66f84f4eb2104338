package dev.odradek.broker.security.quota;

import dev.odradek.base.measure.Meter;
import dev.odradek.base.time.Clock;
import dev.odradek.base.time.RateLimiter;
import java.util.concurrent.TimeUnit;

/// The combined usage of the clients that share a quota. Thread-safe.
final class QuotaUsage {
    /// Scales request percentages, because meters count integers and a request uses a small
    /// fraction of a percent.
    private static final double PERCENT_SCALE = 1e6;

    private final QuotaKind kind;
    private final RateLimiter limiter;
    private final long historyMs;
    private final Meter meter;
    private final double unit;

    /// The limit under which the limiter has converted the usage to time.
    private volatile double limitPerSecond;

    private volatile long lastUsedNanos;

    /// @param historyMs the time for which Kafka remembers usage
    QuotaUsage(SharedQuota quota, RateLimiter limiter, long historyMs, Clock clock) {
        this.kind = quota.kind();
        this.limiter = limiter;
        this.historyMs = historyMs;
        this.meter = new Meter(kind.key(), clock);
        this.unit = kind == QuotaKind.REQUEST ? PERCENT_SCALE : 1;
        this.limitPerSecond = quota.perSecond();
        this.lastUsedNanos = clock.nanoTime();
    }

    /// Returns the limiter, for use with the given limit.
    RateLimiter limiter(double perSecond, long nowNanos) {
        if (perSecond != limitPerSecond) {
            changeLimit(perSecond, nowNanos);
        }
        if (isForgotten(nowNanos)) {
            limiter.reset();
        }
        return limiter;
    }

    /// Usage that a higher limit allowed suspends the clients for at most the history.
    private synchronized void changeLimit(double perSecond, long nowNanos) {
        limiter.changeRate(limitPerSecond, perSecond, historyMs, nowNanos);
        limitPerSecond = perSecond;
    }

    /// Produce requests are never denied, so producers that exit instead of waiting can leave any
    /// debt. As in Kafka, later producers do not inherit it.
    private boolean isForgotten(long nowNanos) {
        return kind == QuotaKind.PRODUCE
                && TimeUnit.NANOSECONDS.toMillis(nowNanos - lastUsedNanos) > historyMs;
    }

    /// Records an amount that the limiter has counted.
    void onUsed(double amount, long nowNanos) {
        lastUsedNanos = nowNanos;
        meter.mark(Math.round(amount * unit), nowNanos);
    }

    /// Whether past usage has no effect any more.
    boolean isIdle(long nowNanos) {
        return isForgotten(nowNanos) || limiter.isIdle(nowNanos);
    }

    /// Returns the time until usage is back within the limit of the last request, in ms.
    long throttleTimeMs(long nowNanos) {
        return isForgotten(nowNanos) ? 0 : limiter.waitMs(0, limitPerSecond, nowNanos);
    }

    /// Returns the usage per second, averaged over the last minute.
    double perSecond() {
        return meter.oneMinuteRate() / unit;
    }
}
