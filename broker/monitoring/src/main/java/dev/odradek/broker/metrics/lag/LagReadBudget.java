package dev.odradek.broker.metrics.lag;

import dev.odradek.base.time.RateLimiter;

/// Limits the requests and bytes that this broker reads from all sources of one kind.
final class LagReadBudget {
    /// The usual scrape interval, so that one scrape can use the budget since the previous one.
    static final long BURST_MS = 16_000;

    private static final long DEBT_MS_MAX = 60_000;
    private static final int MIB = 1024 * 1024;

    private final RateLimiter limiter = new RateLimiter(BURST_MS, DEBT_MS_MAX);
    private final int bytesPerSecond;
    private final int readCostBytes;
    private final int readsPerRequest;

    /// @param readCostBytes charged for each partition in addition to its bytes
    private LagReadBudget(int bytesPerSecond, int readCostBytes, int readsPerRequest) {
        this.bytesPerSecond = bytesPerSecond;
        this.readCostBytes = readCostBytes;
        this.readsPerRequest = readsPerRequest;
    }

    static LagReadBudget of(ReadSource.Kind kind) {
        return switch (kind) {
            // A request occupies a thread that consumers' reads from this disk use too.
            case DIRECTORY -> new LagReadBudget(16 * MIB, 256, 16);
            case LEADER -> new LagReadBudget(2 * MIB, 128, 512);
            // The leader downloads far more than it returns. Before 4.2, Kafka reads only one
            // remote partition per fetch.
            case REMOTE_STORAGE -> new LagReadBudget(4 * MIB, MIB, 1);
        };
    }

    int readsPerRequest() {
        return readsPerRequest;
    }

    int bytesPerSecond() {
        return bytesPerSecond;
    }

    boolean isAvailable(long nowNanos) {
        return limiter.waitMs(0, bytesPerSecond, nowNanos) == 0;
    }

    void charge(int reads, long sizeBytes, long nowNanos) {
        limiter.count((double) reads * readCostBytes + sizeBytes, bytesPerSecond, nowNanos);
    }
}
