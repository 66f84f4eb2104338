package dev.odradek.broker.metrics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import com.yammer.metrics.stats.EWMA;
import dev.odradek.base.measure.Meter;
import dev.odradek.base.time.Clock;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/// Compares moving averages with those of Yammer Metrics, which Kafka uses, given the same events.
final class MeterAgreesWithKafkaTest {
    private static final long SEED = 7;

    @Test
    void ratesMatchYammerRegardlessOfReadTimes() {
        var random = new Random(SEED);
        var nanos = new AtomicLong();
        var meter =
                new Meter(
                        "events",
                        new Clock() {
                            @Override
                            public long wallMs() {
                                throw new UnsupportedOperationException();
                            }

                            @Override
                            public long nanoTime() {
                                return nanos.get();
                            }
                        });
        EWMA one = EWMA.oneMinuteEWMA();
        EWMA fifteen = EWMA.fifteenMinuteEWMA();

        for (int second = 1; second <= 3600; second++) {
            // Every third minute has no events.
            int events = second / 60 % 3 == 1 ? 0 : random.nextInt(100);
            if (events > 0) {
                meter.mark(events);
                one.update(events);
                fifteen.update(events);
            }
            nanos.addAndGet(TimeUnit.SECONDS.toNanos(1));
            if (second % 5 == 0) {
                one.tick();
                fifteen.tick();
            }
            if (random.nextInt(40) == 0) {
                assertThat((double) meter.read("OneMinuteRate"))
                        .as("after %d s with seed %d", second, SEED)
                        .isCloseTo(one.rate(TimeUnit.SECONDS), within(1e-6));
                assertThat((double) meter.read("FifteenMinuteRate"))
                        .isCloseTo(fifteen.rate(TimeUnit.SECONDS), within(1e-6));
            }
        }
    }
}
