package dev.odradek.base.measure;

import dev.odradek.base.time.Clock;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/// Counts events and tracks their rate over the last 1, 5 and 15 minutes. As in Kafka, the rates
/// are exponentially weighted moving averages, updated in steps of 5 seconds. There is no
/// background thread: the next mark or read after a step updates them.
///
/// Thread-safe.
public final class Meter implements Metric {
    private static final List<String> ATTRIBUTES =
            List.of(
                    "Count",
                    "EventType",
                    "RateUnit",
                    "MeanRate",
                    "OneMinuteRate",
                    "FiveMinuteRate",
                    "FifteenMinuteRate");
    private static final long STEP_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final double STEP_SECONDS = 5;
    private static final double[] MINUTES = {1, 5, 15};
    private static final double UNINITIALIZED = -1;

    private final String eventType;
    private final TimeUnit rateUnit;
    private final Clock clock;
    private final long sinceNanos;
    private final LongAdder count = new LongAdder();

    /// Start of the current 5-second step. Only the thread that advances it takes the monitor.
    private final AtomicLong stepNanos;

    // Guarded by the monitor.
    private long countedInSteps;
    private long lastStepEvents;
    private long secondLastStepEvents;
    private final double[] rates = {UNINITIALIZED, UNINITIALIZED, UNINITIALIZED};

    /// @param eventType the unit that is counted, such as `bytes`
    public Meter(String eventType, Clock clock) {
        this(eventType, TimeUnit.SECONDS, clock);
    }

    /// @param rateUnit the time unit of the rates; a meter that counts nanoseconds per nanosecond
    ///   reports a fraction of the elapsed time
    public Meter(String eventType, TimeUnit rateUnit, Clock clock) {
        this.eventType = eventType;
        this.rateUnit = rateUnit;
        this.clock = clock;
        sinceNanos = clock.nanoTime();
        stepNanos = new AtomicLong(sinceNanos);
    }

    public void mark(long events) {
        mark(events, clock.nanoTime());
    }

    /// Counts events, for callers that already have the current time.
    ///
    /// @param nowNanos the clock's [Clock#nanoTime()]
    public void mark(long events, long nowNanos) {
        finishSteps(nowNanos);
        count.add(events);
    }

    public long count() {
        return count.sum();
    }

    /// Returns the one-minute rate.
    public double oneMinuteRate() {
        return rate(0);
    }

    /// Returns the plain average over the current step and the two before it, which is 10 to 15
    /// seconds. The weighted rates still show a burst many minutes later.
    public double recentRate() {
        long nowNanos = clock.nanoTime();
        finishSteps(nowNanos);
        synchronized (this) {
            long events = secondLastStepEvents + lastStepEvents + count.sum() - countedInSteps;
            return inUnit(
                    events * 1e9 / (2 * STEP_NANOS + Math.max(0, nowNanos - stepNanos.get())));
        }
    }

    private void finishSteps(long nowNanos) {
        long beganNanos = stepNanos.get();
        if (nowNanos - beganNanos >= STEP_NANOS) {
            long steps = (nowNanos - beganNanos) / STEP_NANOS;
            if (stepNanos.compareAndSet(beganNanos, beganNanos + steps * STEP_NANOS)) {
                updateRates(steps);
            }
        }
    }

    private synchronized void updateRates(long steps) {
        // All new events belong to the first of these steps, because a later event would have
        // completed that step.
        long total = count.sum();
        long events = total - countedInSteps;
        secondLastStepEvents = steps == 1 ? lastStepEvents : steps == 2 ? events : 0;
        lastStepEvents = steps == 1 ? events : 0;
        double rate = events / STEP_SECONDS;
        countedInSteps = total;
        for (int i = 0; i < rates.length; i++) {
            double kept = Math.exp(-STEP_SECONDS / 60 / MINUTES[i]);
            double first = rates[i] == UNINITIALIZED ? rate : rate + kept * (rates[i] - rate);
            rates[i] = first * Math.pow(kept, steps - 1);
        }
    }

    private double rate(int index) {
        finishSteps(clock.nanoTime());
        synchronized (this) {
            return inUnit(Math.max(0, rates[index]));
        }
    }

    private double meanRate() {
        long nanos = clock.nanoTime() - sinceNanos;
        return nanos <= 0 ? 0 : inUnit(count() * 1e9 / nanos);
    }

    private double inUnit(double perSecond) {
        return perSecond * rateUnit.toNanos(1) / TimeUnit.SECONDS.toNanos(1);
    }

    @Override
    public List<String> attributes() {
        return ATTRIBUTES;
    }

    @Override
    public Object read(String attribute) {
        return switch (attribute) {
            case "Count" -> count();
            case "EventType" -> eventType;
            case "RateUnit" -> rateUnit;
            case "MeanRate" -> meanRate();
            case "OneMinuteRate" -> rate(0);
            case "FiveMinuteRate" -> rate(1);
            case "FifteenMinuteRate" -> rate(2);
            default -> throw new IllegalArgumentException("Unknown meter attribute " + attribute);
        };
    }
}
