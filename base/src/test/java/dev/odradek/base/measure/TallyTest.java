package dev.odradek.base.measure;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class TallyTest {
    private enum Counter {
        EVENTS,
        BYTES
    }

    private long nowNanos;
    private final WindowedCounters<Counter> tally = new WindowedCounters<>(Counter.class, nowNanos);

    @Test
    void aYoungTallyHasARateOverHalfAMinute() {
        tally.add(Counter.EVENTS, 60);
        pass(1);

        assertThat(tally.total(Counter.EVENTS)).isEqualTo(60);
        assertThat(tally.rate(Counter.EVENTS, nowNanos)).isEqualTo(2.0);
        assertThat(tally.rate(Counter.BYTES, nowNanos)).isZero();
    }

    @Test
    void ratesAndPeaksForgetAndTotalsDoNot() {
        tally.peak(Counter.BYTES, 500);
        pass(15);
        tally.peak(Counter.BYTES, 20);
        assertThat(tally.highest(Counter.BYTES)).isEqualTo(500);
        pass(35);

        assertThat(tally.recent(Counter.BYTES)).isBetween(0L, 20L);
        pass(60);
        assertThat(tally.recent(Counter.BYTES)).isZero();
        assertThat(tally.highest(Counter.BYTES)).isZero();
        assertThat(tally.total(Counter.BYTES)).isEqualTo(520);
    }

    private void pass(int seconds) {
        for (int i = 0; i < seconds; i++) {
            nowNanos += TimeUnit.SECONDS.toNanos(1);
            tally.tick(nowNanos);
        }
    }
}
