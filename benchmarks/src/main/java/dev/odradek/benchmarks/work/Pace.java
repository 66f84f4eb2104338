package dev.odradek.benchmarks.work;

import java.time.Duration;

/// The durations and scale of a run.
///
/// @param warmUp the warm-up time before each measurement
/// @param measured the measurement time of each workload
/// @param idle the measurement time of an idle node
/// @param scale the factor for amounts such as gigabytes and partitions; the goals assume 1
/// @param shortWarmUp whether the benchmark's own clients warm up on only one peer, only part of
///   the free memory is touched before a workload, and the wait for the JIT compiler is shorter
/// @param overload whether a measurement under overload is rejected
public record Pace(
        Duration warmUp,
        Duration measured,
        Duration idle,
        double scale,
        boolean shortWarmUp,
        Overload overload) {
    /// The full-scale settings, to which the goals apply.
    public static Pace full() {
        return new Pace(
                Duration.ofSeconds(3),
                Duration.ofSeconds(4),
                Duration.ofSeconds(5),
                1,
                false,
                Overload.REJECT);
    }

    /// Scaled-down settings for checking the setup. The resulting figures mean little.
    public static Pace quick() {
        return new Pace(
                Duration.ofSeconds(1),
                Duration.ofSeconds(2),
                Duration.ofSeconds(2),
                0.05,
                false,
                Overload.REJECT);
    }

    /// Returns a copy with a different measurement time.
    public Pace withMeasured(Duration length) {
        return new Pace(warmUp, length, idle, scale, shortWarmUp, overload);
    }

    public Pace withShortWarmUp(boolean isShort) {
        return new Pace(warmUp, measured, idle, scale, isShort, overload);
    }

    public Pace withOverload(Overload policy) {
        return new Pace(warmUp, measured, idle, scale, shortWarmUp, policy);
    }

    /// Scales an amount.
    ///
    /// @param least the minimum result
    public long scaled(long amount, long least) {
        return Math.max(least, Math.round(amount * scale));
    }

    /// Scales a duration, to no less than `least`.
    public Duration scaled(Duration length, Duration least) {
        return Duration.ofMillis(scaled(length.toMillis(), least.toMillis()));
    }
}
