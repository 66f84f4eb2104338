package dev.odradek.broker.tier.read;

import dev.odradek.base.measure.Histogram;
import dev.odradek.base.time.Clock;
import dev.odradek.base.time.RateLimiter;
import java.util.function.LongSupplier;

/// Limits the rate at which a broker downloads records (KIP-956). No download starts while the
/// quota is exceeded, so the fetches that need one return no records for their partition.
///
/// Thread-safe.
final class FetchQuota {
    private final Clock clock;
    private final LongSupplier bytesPerSecond;
    private final RateLimiter rate;
    private final Histogram throttleTimesMs;

    /// @param windowMs the length of one quota window, which is also the burst
    /// @param windows the number of windows after which an excess is forgotten
    FetchQuota(Clock clock, LongSupplier bytesPerSecond, long windowMs, int windows) {
        this.clock = clock;
        this.bytesPerSecond = bytesPerSecond;
        this.rate = new RateLimiter(windowMs, Math.min(windowMs, Integer.MAX_VALUE) * windows);
        this.throttleTimesMs = new Histogram(clock, 1);
    }

    long bytesPerSecond() {
        return bytesPerSecond.getAsLong();
    }

    void count(int sizeBytes) {
        rate.count(sizeBytes, bytesPerSecond(), clock.nanoTime());
    }

    boolean isExceeded() {
        return waitMs() > 0;
    }

    /// Records the delay of a read that needs a download, if the quota delays it.
    void recordThrottleTime() {
        long waitMs = waitMs();
        if (waitMs > 0) {
            throttleTimesMs.record(waitMs);
        }
    }

    Histogram throttleTimesMs() {
        return throttleTimesMs;
    }

    /// Returns the time until the next download may start.
    private long waitMs() {
        return rate.waitMs(0, bytesPerSecond(), clock.nanoTime());
    }
}
