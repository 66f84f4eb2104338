package dev.odradek.base.measure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import dev.odradek.base.time.Clock;
import dev.odradek.base.time.TestClock;
import java.util.Arrays;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.assertj.core.data.Percentage;
import org.junit.jupiter.api.Test;

final class HistogramTest {
    private static final long SEED = 1;

    private final AtomicLong nanos = new AtomicLong();
    private final Clock clock = new TestClock(nanos);

    @Test
    void quantilesApproximateExactValues() {
        var random = new Random(SEED);
        var histogram = new Histogram(clock, 1);
        long[] values =
                random.longs(20_000, 0, 40).map(bits -> random.nextLong(1L << bits)).toArray();
        for (long value : values) {
            histogram.record(value);
        }
        Arrays.sort(values);

        for (double quantile : new double[] {0.01, 0.5, 0.75, 0.95, 0.99, 0.999, 1}) {
            int rank = (int) Math.ceil(quantile * values.length) - 1;
            assertThat(histogram.quantile(quantile))
                    .as("%s with seed %d", quantile, SEED)
                    .isCloseTo(values[rank], Percentage.withPercentage(3.2));
        }
    }

    @Test
    void stripedHistogramMergesAllThreads() {
        Histogram histogram = Histogram.striped(clock, 1);
        LongStream.rangeClosed(1, 100_000).parallel().forEach(histogram::record);

        assertThat(histogram.count()).isEqualTo(100_000);
        assertThat(histogram.read("Mean")).isEqualTo(50_000.5);
    }

    @Test
    void scalesValuesToUnit() {
        var histogram = new Histogram(clock, 1000);
        histogram.record(-5);
        histogram.record(3000);
        histogram.record(6000);

        assertThat(histogram.read("Count")).isEqualTo(3L);
        assertThat(histogram.read("Min")).isEqualTo(0.0);
        assertThat(histogram.read("Max")).isEqualTo(6.0);
        assertThat(histogram.read("Mean")).isEqualTo(3.0);
        assertThat(histogram.read("StdDev")).isEqualTo(3.0);
    }

    @Test
    void quantilesExpireAfterFiveMinutesButTotalsDoNot() {
        var histogram = new Histogram(clock, 1);
        histogram.record(1000);
        nanos.addAndGet(TimeUnit.SECONDS.toNanos(160));
        histogram.record(10);

        assertThat(histogram.quantile(1)).isCloseTo(1000, within(32.0));
        nanos.addAndGet(TimeUnit.SECONDS.toNanos(160));
        assertThat(histogram.quantile(1)).isEqualTo(10);
        nanos.addAndGet(TimeUnit.SECONDS.toNanos(600));
        assertThat(histogram.quantile(1)).isZero();
        assertThat(histogram.read("Max")).isEqualTo(1000.0);
        assertThat(histogram.count()).isEqualTo(2);
    }

    @Test
    void recordsMaximumValue() {
        var histogram = new Histogram(clock, 1);
        histogram.record(Long.MAX_VALUE);

        assertThat(histogram.quantile(0.5))
                .isCloseTo(Long.MAX_VALUE, Percentage.withPercentage(3.2));
    }
}
