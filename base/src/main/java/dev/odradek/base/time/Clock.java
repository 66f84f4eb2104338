package dev.odradek.base.time;

/// Provides wall-clock time for timestamps and monotonic time for durations. The two must not be
/// mixed, because the wall clock can jump.
public interface Clock {
    /// Returns milliseconds since the Unix epoch, in UTC. The value may decrease.
    long wallMs();

    /// Returns nanoseconds since an arbitrary origin. The value never decreases.
    long nanoTime();

    /// Returns milliseconds since the origin of [#nanoTime()]. The value never decreases.
    default long monotonicMs() {
        return nanoTime() / 1_000_000;
    }

    /// Returns the system clock.
    static Clock system() {
        return SystemClock.INSTANCE;
    }
}
