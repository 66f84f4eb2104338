package dev.odradek.broker.simulation.workload.partition;

import dev.odradek.base.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;

/// The times that the wall clocks of the nodes have shown.
final class ClockHistory {
    private final Clock truth;
    private final List<Clock> clocks;
    private final Period[] current;
    private final List<Period> periods = new ArrayList<>();

    /// A range of true time, during which a clock did not jump.
    private static final class Period {
        private final long skewMs;
        private final long fromMs;
        private long toMs = Long.MAX_VALUE;

        Period(long skewMs, long fromMs) {
            this.skewMs = skewMs;
            this.fromMs = fromMs;
        }
    }

    ClockHistory(Clock truth, List<Clock> clocks) {
        this.truth = truth;
        this.clocks = clocks;
        this.current = clocks.stream().map(this::begin).toArray(Period[]::new);
    }

    /// Must be called after each step.
    void inspect() {
        for (int i = 0; i < current.length; i++) {
            if (skewMs(clocks.get(i)) != current[i].skewMs) {
                current[i].toMs = truth.wallMs();
                current[i] = begin(clocks.get(i));
            }
        }
    }

    /// Whether some clock has shown `secondMs` at or after a moment when some clock showed
    /// `firstMs`.
    boolean hasShownInOrder(long firstMs, long secondMs) {
        return trueTimes(firstMs).min().orElse(Long.MAX_VALUE)
                <= trueTimes(secondMs).max().orElse(Long.MIN_VALUE);
    }

    private LongStream trueTimes(long shownMs) {
        return periods.stream()
                .filter(each ->
                        each.fromMs <= shownMs - each.skewMs
                                && shownMs - each.skewMs <= Math.min(each.toMs, truth.wallMs()))
                .mapToLong(each -> shownMs - each.skewMs);
    }

    private Period begin(Clock clock) {
        var period = new Period(skewMs(clock), truth.wallMs());
        periods.add(period);
        return period;
    }

    private long skewMs(Clock clock) {
        return clock.wallMs() - truth.wallMs();
    }
}
