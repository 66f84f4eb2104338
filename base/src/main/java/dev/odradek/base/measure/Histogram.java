package dev.odradek.base.measure;

import dev.odradek.base.time.Clock;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A distribution of values. As in Kafka, quantiles cover the last few minutes and all other
/// statistics cover the time since startup. See [HistogramBuckets] for the precision.
///
/// Thread-safe.
public final class Histogram implements Metric {
    private static final List<String> ATTRIBUTES =
            List.of(
                    "Count",
                    "Min",
                    "Max",
                    "Mean",
                    "50thPercentile",
                    "StdDev",
                    "75thPercentile",
                    "95thPercentile",
                    "98thPercentile",
                    "99thPercentile",
                    "999thPercentile");

    private static final int STRIPES = 64;

    private static final Consumer<HistogramBuckets> NO_EXTERNAL_VALUES = _ -> {};

    /// The snapshot of an empty histogram. Never modified.
    private static final HistogramBuckets EMPTY = new HistogramBuckets(0);

    private final Clock clock;
    private final double unit;
    private final Consumer<HistogramBuckets> externalValues;

    /// A thread records in the stripe that its thread ID selects. Each stripe is created on first
    /// use and guarded by its own monitor.
    private final AtomicReferenceArray<@Nullable HistogramBuckets> stripes;

    /// @param unit the divisor from recorded to reported values, such as 1000 to record
    ///   microseconds and report milliseconds
    public Histogram(Clock clock, double unit) {
        this(clock, unit, NO_EXTERNAL_VALUES);
    }

    /// Creates a histogram that also reports values that other components record themselves,
    /// without lock contention.
    ///
    /// @param externalValues called on each read to add those values to its argument with
    ///   [HistogramBuckets#addTo]
    public Histogram(Clock clock, double unit, Consumer<HistogramBuckets> externalValues) {
        this(clock, unit, externalValues, 1);
    }

    private Histogram(
            Clock clock, double unit, Consumer<HistogramBuckets> externalValues, int stripeCount) {
        this.clock = clock;
        this.unit = unit;
        this.externalValues = externalValues;
        this.stripes = new AtomicReferenceArray<>(stripeCount);
    }

    /// Creates a histogram in which all event loops can record without contention.
    public static Histogram striped(Clock clock, double unit) {
        return new Histogram(clock, unit, NO_EXTERNAL_VALUES, STRIPES);
    }

    public void record(long value) {
        record(value, clock.nanoTime());
    }

    /// Records a value, for callers that already have the current time.
    ///
    /// @param value 0 or more; a negative value counts as 0
    /// @param nowNanos the clock's [Clock#nanoTime()]
    public void record(long value, long nowNanos) {
        int index = (int) Thread.currentThread().threadId() & (stripes.length() - 1);
        HistogramBuckets stripe = stripes.get(index);
        if (stripe == null) {
            var created = new HistogramBuckets(nowNanos);
            stripe =
                    Objects.requireNonNullElse(
                            stripes.compareAndExchange(index, null, created), created);
        }
        synchronized (stripe) {
            stripe.record(value, nowNanos);
        }
    }

    /// Records the elapsed time in microseconds.
    ///
    /// @param sinceNanos an earlier value of the clock's [Clock#nanoTime()]
    /// @return the current value of that clock
    public long recordMicrosSince(long sinceNanos) {
        long nowNanos = clock.nanoTime();
        record(TimeUnit.NANOSECONDS.toMicros(nowNanos - sinceNanos), nowNanos);
        return nowNanos;
    }

    /// @param quantile from 0 to 1
    /// @return the value in the reported unit, or 0 if nothing was recorded in the last few minutes
    public double quantile(double quantile) {
        return snapshot().quantile(quantile) / unit;
    }

    public long count() {
        return snapshot().count();
    }

    private HistogramBuckets snapshot() {
        long nowNanos = clock.nanoTime();
        if (externalValues.equals(NO_EXTERNAL_VALUES)
                && stripes.length() == 1
                && stripes.get(0) == null) {
            return EMPTY;
        }
        var snapshot = new HistogramBuckets(nowNanos);
        for (int i = 0; i < stripes.length(); i++) {
            HistogramBuckets stripe = stripes.get(i);
            if (stripe != null) {
                synchronized (stripe) {
                    stripe.addTo(snapshot, nowNanos);
                }
            }
        }
        externalValues.accept(snapshot);
        return snapshot;
    }

    @Override
    public List<String> attributes() {
        return ATTRIBUTES;
    }

    @Override
    public Object read(String attribute) {
        return switch (attribute) {
            case "Count" -> count();
            case "Min" -> snapshot().min() / unit;
            case "Max" -> snapshot().max() / unit;
            case "Mean" -> snapshot().mean() / unit;
            case "StdDev" -> snapshot().deviation() / unit;
            case "50thPercentile" -> quantile(0.5);
            case "75thPercentile" -> quantile(0.75);
            case "95thPercentile" -> quantile(0.95);
            case "98thPercentile" -> quantile(0.98);
            case "99thPercentile" -> quantile(0.99);
            case "999thPercentile" -> quantile(0.999);
            default ->
                    throw new IllegalArgumentException("Unknown histogram attribute " + attribute);
        };
    }
}
