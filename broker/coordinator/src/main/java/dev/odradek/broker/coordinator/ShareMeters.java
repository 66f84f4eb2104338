package dev.odradek.broker.coordinator;

import dev.odradek.base.measure.Histogram;
import dev.odradek.base.measure.Meter;
import dev.odradek.base.time.Clock;

/// Measures the writes that share partition leaders send to this broker's share coordinator.
///
/// Thread-safe.
public final class ShareMeters {
    private static final double MICROS_PER_MS = 1000;

    private final Clock clock;
    private final Meter writes;
    private final Histogram latencies;

    ShareMeters(Clock clock) {
        this.clock = clock;
        writes = new Meter("writes", clock);
        latencies = new Histogram(clock, MICROS_PER_MS);
    }

    /// Returns the meter that counts one event per share partition written.
    public Meter writes() {
        return writes;
    }

    /// Returns the time from a write request to its commit, in milliseconds.
    public Histogram latencies() {
        return latencies;
    }

    long now() {
        return clock.nanoTime();
    }

    void written(int partitions, long sinceNanos) {
        writes.mark(partitions, latencies.recordMicrosSince(sinceNanos));
    }
}
