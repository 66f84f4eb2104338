package dev.odradek.base.time;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RateLimiterTest {
    private static final long SECOND = 1_000_000_000;

    /// The clock wraps during the test.
    private long start = Long.MAX_VALUE - SECOND;

    @Test
    void concurrentCallersGetExactlyTheBurst() {
        var limiter = new RateLimiter(1_000, Long.MAX_VALUE);

        long allowed =
                IntStream.range(0, 200_000)
                        .parallel()
                        .filter(_ -> limiter.tryCount(1, 100_000, start))
                        .count();

        assertThat(allowed).isEqualTo(100_000);
    }

    @Test
    void waitTimesEnforceRate() {
        var limiter = new RateLimiter(0, Long.MAX_VALUE);
        long now = start;
        for (int bytes = 0; bytes < 10_000_000; bytes += 100_000) {
            limiter.count(100_000, 1_000_000, now);
            now += limiter.waitMs(0, 1_000_000, now) * 1_000_000;
        }

        assertThat(now - start).isEqualTo(10 * SECOND);
    }

    @Test
    void allowsBurstOnlyAfterIdlePeriod() {
        var limiter = new RateLimiter(1_000, Long.MAX_VALUE);

        for (int i = 0; i < 5; i++) {
            assertThat(limiter.tryCount(1, 5, start)).isTrue();
        }
        assertThat(limiter.tryCount(1, 5, start)).isFalse();
        assertThat(limiter.waitMs(1, 5, start)).isEqualTo(200);
        assertThat(limiter.tryCount(1, 5, start + SECOND / 5)).isTrue();
        assertThat(limiter.tryCount(1, 5, start + SECOND / 5)).isFalse();
        assertThat(limiter.isIdle(start + SECOND)).isFalse();
        assertThat(limiter.isIdle(start + 3 * SECOND)).isTrue();
        assertThat(limiter.tryCount(6, 5, start + 99 * SECOND)).isFalse();
        assertThat(limiter.tryCount(5, 5, start + 99 * SECOND)).isTrue();
    }

    @Test
    void capsWaitAtMaximumDebt() {
        var limiter = new RateLimiter(0, 10_000);
        limiter.count(Long.MAX_VALUE, 1, start);
        limiter.count(Long.MAX_VALUE, 1, start);

        assertThat(limiter.waitMs(0, 1, start)).isEqualTo(10_000);
    }

    @Test
    void availableAmountIsRatePlusRemainingBurst() {
        var limiter = new RateLimiter(1_000, Long.MAX_VALUE);
        assertThat(limiter.availableWithin(500, 10, start)).isEqualTo(15);

        limiter.count(12, 10, start);
        assertThat(limiter.availableWithin(500, 10, start)).isEqualTo(3);

        limiter.count(12, 10, start);
        assertThat(limiter.availableWithin(500, 10, start)).isZero();
    }

    @Test
    void unlimitedRateNeverWaits() {
        var limiter = new RateLimiter(0, Long.MAX_VALUE);
        limiter.count(Long.MAX_VALUE, Double.MAX_VALUE, start);

        assertThat(limiter.waitMs(0, Double.MAX_VALUE, start)).isZero();
    }
}
