package dev.odradek.broker.tier.copy;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.measure.Histogram;
import dev.odradek.base.time.Clock;
import dev.odradek.base.time.RateLimiter;
import java.util.ArrayDeque;
import java.util.Queue;

/// Delays copies to keep a broker within `remote.log.manager.copy.max.bytes.per.second` (KIP-956).
/// As in Kafka, a segment is counted as a whole when its copy starts, and is forgotten after the
/// quota's windows have passed.
@OwnedBy("the tier queue")
final class CopyQuota {
    private record Waiter(int sizeBytes, Runnable task) {}

    private final TierQueue queue;
    private final Clock clock;
    private final CopySettings settings;
    private final Histogram throttleTimesMs;
    private final Queue<Waiter> waiting = new ArrayDeque<>();
    private long bytesPerSecond;
    private RateLimiter rate;
    // Identifies the latest timer; an earlier one does nothing.
    private long timer;

    CopyQuota(TierQueue queue, Clock clock, CopySettings settings) {
        this.queue = queue;
        this.clock = clock;
        this.settings = settings;
        this.throttleTimesMs = new Histogram(clock, 1);
        this.bytesPerSecond = settings.quotaBytesPerSecond();
        this.rate = newRate(settings);
    }

    private static RateLimiter newRate(CopySettings settings) {
        long windowMs = settings.quotaWindowMs();
        return new RateLimiter(
                windowMs, Math.min(windowMs, Integer.MAX_VALUE) * settings.quotaWindows());
    }

    /// Returns the delays that the quota has imposed. May be called on any thread.
    Histogram throttleTimesMs() {
        return throttleTimesMs;
    }

    /// Runs `task` when the quota permits another copy, possibly at once.
    void acquire(int sizeBytes, Runnable task) {
        waiting.add(new Waiter(sizeBytes, task));
        if (waiting.size() == 1) {
            grant();
        }
    }

    /// Applies a changed quota at once, also to the copies that are waiting.
    void onSettingsChanged() {
        if (bytesPerSecond != settings.quotaBytesPerSecond()) {
            bytesPerSecond = settings.quotaBytesPerSecond();
            rate = newRate(settings);
            grant();
        }
    }

    private void grant() {
        long own = ++timer;
        while (!waiting.isEmpty()) {
            long waitMs = rate.waitMs(0, (double) bytesPerSecond, clock.nanoTime());
            if (waitMs > 0) {
                throttleTimesMs.record(waitMs);
                queue.schedule(
                        waitMs,
                        () -> {
                            if (own == timer) {
                                grant();
                            }
                        });
                return;
            }
            Waiter next = waiting.remove();
            rate.count(next.sizeBytes(), (double) bytesPerSecond, clock.nanoTime());
            queue.execute(next.task());
        }
    }
}
