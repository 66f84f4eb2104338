package dev.odradek.base.measure;

import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLongArray;

/// Single-writer counters that cost one addition per event. Other threads read the totals and the
/// amounts of the last half minute.
///
/// Only the writer thread may call [#add], [#peak] and [#tick]; any thread may call the other
/// methods.
///
/// @param <C> the enum that names the counters
public final class WindowedCounters<C extends Enum<C>> {
    private static final long STEP_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final int STEPS = 4;
    private static final double NANOS_IN_SECOND = 1e9;

    private final AtomicLongArray totals;
    private final AtomicLongArray peaks;

    /// The counter values at the start of each recent 10-second step. Guarded by the monitor.
    private final ArrayDeque<Step> steps = new ArrayDeque<>();

    /// @param peaks the highest values of the previous step
    private record Step(long nanos, long[] totals, long[] peaks) {}

    public WindowedCounters(Class<C> counters, long nowNanos) {
        int count = counters.getEnumConstants().length;
        totals = new AtomicLongArray(count);
        peaks = new AtomicLongArray(count);
        steps.add(new Step(nowNanos, new long[count], new long[count]));
    }

    public void add(C counter, long amount) {
        int index = counter.ordinal();
        totals.lazySet(index, totals.getPlain(index) + amount);
    }

    /// Adds `amount`, and also tracks it as a candidate for the recent maximum.
    public void peak(C counter, long amount) {
        add(counter, amount);
        int index = counter.ordinal();
        if (amount > peaks.getPlain(index)) {
            peaks.lazySet(index, amount);
        }
    }

    /// Advances the window if the current step has ended. Called about once a second.
    public synchronized void tick(long nowNanos) {
        if (nowNanos - steps.getLast().nanos() < STEP_NANOS) {
            return;
        }
        steps.add(new Step(nowNanos, copy(totals), copy(peaks)));
        for (int i = 0; i < peaks.length(); i++) {
            peaks.lazySet(i, 0);
        }
        if (steps.size() > STEPS) {
            steps.remove();
        }
    }

    private static long[] copy(AtomicLongArray values) {
        long[] copy = new long[values.length()];
        for (int i = 0; i < copy.length; i++) {
            copy[i] = values.get(i);
        }
        return copy;
    }

    public long total(C counter) {
        return totals.get(counter.ordinal());
    }

    /// Returns the amount added in the last 30 to 40 seconds.
    public synchronized long recent(C counter) {
        return total(counter) - steps.getFirst().totals()[counter.ordinal()];
    }

    /// Returns the recent amount per second. The time before startup counts as having no events.
    public synchronized double rate(C counter, long nowNanos) {
        long nanos = Math.max(nowNanos - steps.getFirst().nanos(), (STEPS - 1) * STEP_NANOS);
        return recent(counter) * NANOS_IN_SECOND / nanos;
    }

    /// Returns the highest single amount in the last 30 to 40 seconds.
    public synchronized long highest(C counter) {
        int index = counter.ordinal();
        long highest = peaks.get(index);
        for (Step step : steps) {
            highest = Math.max(highest, step.peaks()[index]);
        }
        return highest;
    }
}
