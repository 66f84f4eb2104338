package dev.odradek.base.measure;

import dev.odradek.base.time.Clock;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/// Measures the rate of an operation and its duration in milliseconds.
///
/// Thread-safe.
public final class Timer implements Metric {
    private static final String LATENCY_UNIT = "LatencyUnit";
    private static final double MICROS_IN_MS = 1000;

    private final Clock clock;
    private final Meter calls;
    private final Histogram micros;

    public Timer(Clock clock) {
        this.clock = clock;
        calls = new Meter("calls", clock);
        micros = new Histogram(clock, MICROS_IN_MS);
    }

    /// Records an operation that has just completed.
    public void record(long tookNanos) {
        long nowNanos = clock.nanoTime();
        calls.mark(1, nowNanos);
        micros.record(TimeUnit.NANOSECONDS.toMicros(tookNanos), nowNanos);
    }

    /// Returns a quantile of the durations; see [Histogram#quantile].
    ///
    /// @param quantile from 0 to 1
    public double quantile(double quantile) {
        return micros.quantile(quantile);
    }

    @Override
    public List<String> attributes() {
        return Stream.of(calls.attributes(), List.of(LATENCY_UNIT), micros.attributes())
                .flatMap(List::stream)
                .distinct()
                .toList();
    }

    @Override
    public Object read(String attribute) {
        if (attribute.equals(LATENCY_UNIT)) {
            return TimeUnit.MILLISECONDS;
        }
        return (calls.attributes().contains(attribute) ? calls : micros).read(attribute);
    }
}
