package dev.odradek.base.measure;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class WindowedCountersTest {
    private enum Counter {
        EVENTS,
        BYTES
    }

    private long nowNanos;
    private final WindowedCounters<Counter> counters =
            new WindowedCounters<>(Counter.class, nowNanos);

    @Test
    void initialRateUsesThirtySecondWindow() {
        counters.add(Counter.EVENTS, 60);
        advanceSeconds(1);

        assertThat(counters.total(Counter.EVENTS)).isEqualTo(60);
        assertThat(counters.rate(Counter.EVENTS, nowNanos)).isEqualTo(2.0);
        assertThat(counters.rate(Counter.BYTES, nowNanos)).isZero();
    }

    @Test
    void ratesAndPeaksExpireButTotalsDoNot() {
        counters.peak(Counter.BYTES, 500);
        advanceSeconds(15);
        counters.peak(Counter.BYTES, 20);
        assertThat(counters.highest(Counter.BYTES)).isEqualTo(500);
        advanceSeconds(35);

        assertThat(counters.recent(Counter.BYTES)).isBetween(0L, 20L);
        advanceSeconds(60);
        assertThat(counters.recent(Counter.BYTES)).isZero();
        assertThat(counters.highest(Counter.BYTES)).isZero();
        assertThat(counters.total(Counter.BYTES)).isEqualTo(520);
    }

    private void advanceSeconds(int seconds) {
        for (int i = 0; i < seconds; i++) {
            nowNanos += TimeUnit.SECONDS.toNanos(1);
            counters.tick(nowNanos);
        }
    }
}
