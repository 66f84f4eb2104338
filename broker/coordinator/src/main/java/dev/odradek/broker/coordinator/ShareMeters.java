package dev.odradek.broker.coordinator;

import dev.odradek.base.measure.Histogram;
import dev.odradek.base.measure.Meter;
import dev.odradek.base.time.Clock;

/// Counts what the leaders of share partitions have written by this broker's share coordinator.
///
/// Threads: any.
public final class ShareMeters {
    private static final double MICROS_IN_MS = 1000;

    private final Clock clock;
    private final Meter writes;
    private final Histogram latencies;

    ShareMeters(Clock clock) {
        this.clock = clock;
        writes = new Meter("writes", clock);
        latencies = new Histogram(clock, MICROS_IN_MS);
    }

    /// One for each share partition that was written.
    public Meter writes() {
        return writes;
    }

    /// How long requests to write took until they were committed, in ms.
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
