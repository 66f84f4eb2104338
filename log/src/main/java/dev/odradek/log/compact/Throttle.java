package dev.odradek.log.compact;

import dev.odradek.base.time.RateLimiter;

/// Limits the combined I/O rate of all log compaction, or of all replica moves between log
/// directories. Each caller reports the bytes that it transferred and gets back the time to pause.
/// Thread-safe.
public final class Throttle {
    /// Shorter pauses are accumulated until they reach this length.
    private static final long PAUSE_MS_MIN = 10;

    private record Limit(double bytesPerSecond, RateLimiter transferred) {}

    private volatile Limit limit;

    public Throttle(double bytesPerSecond) {
        limit = limit(bytesPerSecond);
    }

    /// Sets the rate, and discards the usage recorded at the old rate.
    public void bytesPerSecond(double rate) {
        limit = limit(rate);
    }

    private static Limit limit(double bytesPerSecond) {
        return new Limit(bytesPerSecond, new RateLimiter(0, Long.MAX_VALUE));
    }

    /// @param bytes the bytes transferred since the last call
    /// @param nowNanos monotonic time
    /// @return the pause in ms, or 0 for no pause
    public long transferred(long bytes, long nowNanos) {
        Limit now = limit;
        now.transferred().count(bytes, now.bytesPerSecond(), nowNanos);
        long pauseMs = now.transferred().waitMs(0, now.bytesPerSecond(), nowNanos);
        return pauseMs < PAUSE_MS_MIN ? 0 : pauseMs;
    }
}
