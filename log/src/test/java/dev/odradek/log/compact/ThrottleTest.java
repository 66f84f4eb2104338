package dev.odradek.log.compact;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class ThrottleTest {
    private static final long SECOND = 1_000_000_000;

    @Test
    void pausesEnforceRate() {
        var throttle = new Throttle(1_000_000);
        long now = 5 * SECOND;
        long bytes = 0;
        while (bytes < 10_000_000) {
            bytes += 70_000;
            now += throttle.transferred(70_000, now) * 1_000_000;
        }

        assertThat(now - 5 * SECOND).isBetween((long) (9.9 * SECOND), (long) (10.1 * SECOND));
    }

    @Test
    void idleTimeEarnsNoCredit() {
        var throttle = new Throttle(1_000_000);
        throttle.transferred(1, 0);

        assertThat(throttle.transferred(1_000_000, 100 * SECOND)).isEqualTo(1_000);
    }

    @Test
    void unlimitedRateNeverPauses() {
        var throttle = new Throttle(Double.MAX_VALUE);

        assertThat(throttle.transferred(Long.MAX_VALUE, 0)).isZero();
    }

    @Test
    void callersShareRate() {
        var throttle = new Throttle(1_000_000);

        assertThat(throttle.transferred(500_000, 0)).isEqualTo(500);
        assertThat(throttle.transferred(500_000, 0)).isEqualTo(1_000);
    }

    @Test
    void shortPausesAccumulate() {
        var throttle = new Throttle(1_000);

        assertThat(throttle.transferred(9, 0)).isZero();
        assertThat(throttle.transferred(1, 0)).isEqualTo(10);
    }
}
