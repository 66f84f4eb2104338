package dev.odradek.broker.security.quota;

import dev.odradek.base.time.Clock;
import dev.odradek.base.time.RateLimiter;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.table.QuotaSettings;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/// Tracks the usage of each quota. Thread-safe.
final class QuotaUsageTracker {
    private static final long MS_PER_SECOND = 1_000;

    /// The minimum number of tracked quotas at which idle quotas are evicted. Eviction is needed
    /// because clients choose their own client IDs, and each ID may have its own quota.
    private static final int MIN_EVICTION_THRESHOLD = 20_000;

    private final Clock clock;
    private final long windowMs;
    private final long historyMs;
    private final long mutationHistoryMs;
    private final Map<SharedQuota.Key, QuotaUsage> limiters = new ConcurrentHashMap<>();

    /// The size that triggers the next eviction. Grows with the number of active quotas, to avoid
    /// repeated scans.
    private volatile int evictionThreshold = MIN_EVICTION_THRESHOLD;

    QuotaUsageTracker(Clock clock, BrokerConfig config) {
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
        return new Allowance(
                quota.perSecond(),
                limiters.computeIfAbsent(
                        quota.key(),
                        _ -> new QuotaUsage(quota, limiter(quota.kind()), historyMs, clock)));
    }

    /// Returns the usage of each recently used quota of the given kind.
    List<QuotaUsageSnapshot> now(QuotaKind kind) {
        long nowNanos = clock.nanoTime();
        var snapshots = new ArrayList<QuotaUsageSnapshot>();
        limiters.forEach((quota, usage) -> {
            if (quota.kind() == kind) {
                snapshots.add(
                        new QuotaUsageSnapshot(
                                quota.user(),
                                quota.clientId(),
                                usage.perSecond(),
                                usage.throttleTimeMs(nowNanos)));
            }
        });
        return snapshots;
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

    /// Whether the caller should call [#evictIdle].
    boolean isFull() {
        return limiters.size() >= evictionThreshold;
    }

    /// Stops tracking the quotas that are idle, and returns their usage objects. A caller that has
    /// cached an [Allowance] for an evicted quota must look it up again. Otherwise, its usage would
    /// be counted separately from that of the other clients that share the quota.
    Set<QuotaUsage> evictIdle() {
        return evictIdle(_ -> true);
    }

    /// Like [#evictIdle()], for some of the quotas.
    Set<QuotaUsage> evictIdle(Predicate<SharedQuota.Key> mayEvict) {
        long now = clock.nanoTime();
        Set<QuotaUsage> evicted = new HashSet<>();
        limiters.forEach((quota, usage) -> {
            if (usage.isIdle(now) && mayEvict.test(quota) && limiters.remove(quota, usage)) {
                evicted.add(usage);
            }
        });
        evictionThreshold = Math.max(MIN_EVICTION_THRESHOLD, 2 * limiters.size());
        return evicted;
    }
}
