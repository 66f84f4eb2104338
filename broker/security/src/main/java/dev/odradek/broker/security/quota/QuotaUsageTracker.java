package dev.odradek.broker.security.quota;

import dev.odradek.base.time.Clock;
import dev.odradek.base.time.RateLimiter;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.table.QuotaSettings;
import java.util.Collections;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;

/// Tracks the usage of each quota. Thread-safe.
final class QuotaUsageTracker {
    private static final long MS_PER_SECOND = 1_000;

    /// The minimum number of tracked quotas at which idle quotas are evicted. Eviction is needed
    /// because clients choose their own client IDs, and each ID may have its own quota.
    private final int thresholdMin;

    private final Clock clock;
    private final long windowMs;
    private final long historyMs;
    private final long mutationHistoryMs;
    private final Map<SharedQuota.Key, QuotaUsage> limiters = new ConcurrentHashMap<>();

    /// The size that triggers the next eviction. Grows with the number of active quotas, to avoid
    /// repeated scans.
    private final AtomicInteger evictionThreshold;

    QuotaUsageTracker(Clock clock, BrokerConfig config, int thresholdMin) {
        this.thresholdMin = thresholdMin;
        this.evictionThreshold = new AtomicInteger(thresholdMin);
        this.clock = clock;
        this.windowMs = config.get(QuotaSettings.QUOTA_WINDOW_SIZE_SECONDS) * MS_PER_SECOND;
        this.historyMs = product(config.get(QuotaSettings.QUOTA_WINDOW_NUM), windowMs);
        this.mutationHistoryMs =
                product(
                        config.get(QuotaSettings.CONTROLLER_QUOTA_WINDOW_NUM),
                        config.get(QuotaSettings.CONTROLLER_QUOTA_WINDOW_SIZE_SECONDS)
                                * MS_PER_SECOND);
    }

    /// Multiplies without overflow, because both settings may be as large as `Integer.MAX_VALUE`.
    private static long product(int windows, long windowMs) {
        return (long) ((double) windows * windowMs);
    }

    /// Length of a window (`quota.window.size.seconds`).
    long windowMs() {
        return windowMs;
    }

    /// Returns a quota with the combined usage of all clients that share it.
    Allowance of(SharedQuota quota) {
        // Unlike computeIfAbsent, a lookup never locks.
        QuotaUsage known = limiters.get(quota.key());
        return new Allowance(
                quota.perSecond(),
                known != null
                        ? known
                        : limiters.computeIfAbsent(
                                quota.key(),
                                _ ->
                                        new QuotaUsage(
                                                quota, limiter(quota.kind()), historyMs, clock)));
    }

    /// Returns a live view of the quotas that were used recently.
    Map<SharedQuota.Key, QuotaUsage> all() {
        return Collections.unmodifiableMap(limiters);
    }

    private RateLimiter limiter(QuotaKind kind) {
        return switch (kind) {
            case PRODUCE, FETCH -> new RateLimiter(windowMs, Long.MAX_VALUE);
            case REQUEST -> new RateLimiter(historyMs, windowMs);
            case MUTATION -> new RateLimiter(mutationHistoryMs, Long.MAX_VALUE);
        };
    }

    /// The number of tracked quotas.
    int size() {
        return limiters.size();
    }

    /// Whether the caller must call [#evictIdle]. Only one of several concurrent callers must.
    boolean claimEviction() {
        int threshold = evictionThreshold.get();
        return limiters.size() >= threshold
                && evictionThreshold.compareAndSet(threshold, 2 * threshold);
    }

    /// Stops tracking some of the idle quotas. A caller that has cached an [Allowance] must look it
    /// up again, or its usage is counted separately from that of the other clients that share the
    /// quota.
    void evictIdle(Predicate<SharedQuota.Key> mayEvict) {
        long now = clock.nanoTime();
        limiters.forEach((quota, usage) -> {
            if (usage.isIdle(now) && mayEvict.test(quota)) {
                limiters.remove(quota, usage);
            }
        });
        evictionThreshold.set(Math.max(thresholdMin, 2 * limiters.size()));
    }
}
