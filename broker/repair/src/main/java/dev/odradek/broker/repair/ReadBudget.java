package dev.odradek.broker.repair;

import dev.odradek.base.time.Clock;
import dev.odradek.log.compact.Throttle;

/// Paces the reads that look for damage in one log directory. Thread-safe.
final class ReadBudget {
    /// The cost of opening and seeking, which dominates for small files.
    private static final long STEP_BYTES_MIN = 64 * 1024;

    /// Keeps a disk busy for at most a fifth of the time, however slow it is.
    private static final long PAUSE_PER_BUSY_TIME = 4;

    private static final long PAUSE_FOR_BUSY_TIME_MS_MAX = 10_000;

    private final Clock clock;
    private final Throttle throttle = new Throttle(Double.MAX_VALUE);
    private volatile ScrubSettings settings = ScrubSettings.OFF;

    ReadBudget(Clock clock) {
        this.clock = clock;
    }

    synchronized void configure(ScrubSettings changed) {
        if (changed.isEnabled() && changed.bytesPerSecond() != settings.bytesPerSecond()) {
            throttle.bytesPerSecond((double) changed.bytesPerSecond());
        }
        settings = changed;
    }

    ScrubSettings settings() {
        return settings;
    }

    long nowNanos() {
        return clock.nanoTime();
    }

    /// Counts a step that began at `startNanos` and has just ended.
    ///
    /// @return the pause before the next step, in ms
    long spend(long bytes, long startNanos) {
        long nowNanos = clock.nanoTime();
        long forBusyTimeMs = PAUSE_PER_BUSY_TIME * (nowNanos - startNanos) / 1_000_000;
        return Math.max(
                throttle.transferred(Math.max(bytes, STEP_BYTES_MIN), nowNanos),
                Math.min(forBusyTimeMs, PAUSE_FOR_BUSY_TIME_MS_MAX));
    }
}
