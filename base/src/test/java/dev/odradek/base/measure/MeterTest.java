package dev.odradek.base.measure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import dev.odradek.base.time.TestClock;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class MeterTest {
    private final AtomicLong nanos = new AtomicLong(-5);
    private final Meter meter = new Meter("bytes", new TestClock(nanos));

    private double rate(String attribute) {
        return (double) meter.read(attribute);
    }

    private void advanceSeconds(long seconds) {
        nanos.addAndGet(TimeUnit.SECONDS.toNanos(seconds));
    }

    @Test
    void ratesMatchSteadyLoad() {
        for (int second = 0; second < 30; second++) {
            meter.mark(100);
            advanceSeconds(1);
        }

        assertThat(meter.count()).isEqualTo(3000);
        assertThat(rate("MeanRate")).isEqualTo(100);
        assertThat(rate("OneMinuteRate")).isCloseTo(100, within(1e-9));
        assertThat(rate("FifteenMinuteRate")).isCloseTo(100, within(1e-9));
        assertThat(meter.read("EventType")).isEqualTo("bytes");
        assertThat(meter.read("RateUnit")).isEqualTo(TimeUnit.SECONDS);
    }

    @Test
    void rateIsZeroBeforeFirstTick() {
        meter.mark(100);
        advanceSeconds(4);
        assertThat(rate("OneMinuteRate")).isZero();
        advanceSeconds(1);
        assertThat(rate("OneMinuteRate")).isEqualTo(20);
    }

    /// After one idle minute, the one-minute rate has decayed by a factor of e.
    @Test
    void ratesDecayBetweenReads() {
        meter.mark(100);
        advanceSeconds(5);
        assertThat(rate("OneMinuteRate")).isEqualTo(20);
        advanceSeconds(60);
        assertThat(rate("OneMinuteRate")).isCloseTo(20 / Math.E, within(1e-9));
        assertThat(rate("FiveMinuteRate")).isCloseTo(20 / Math.exp(0.2), within(1e-9));
    }

    @Test
    void recentRateForgetsBurstHoweverOftenItIsRead() {
        for (int intervalSeconds : new int[] {1, 5, 10, 15}) {
            meter.mark(3000);
            for (int second = 0; second < 30; second += intervalSeconds) {
                assertThat(meter.recentRate())
                        .isCloseTo(second < 15 ? 3000.0 / (10 + second % 5) : 0, within(1e-9));
                advanceSeconds(intervalSeconds);
            }
        }
        assertThat(meter.oneMinuteRate()).isGreaterThan(100);
    }
}
