package dev.odradek.broker.partition;

import static dev.odradek.broker.partition.FollowerSpeed.RECOVERY_MS;
import static dev.odradek.broker.partition.FollowerSpeed.RECOVERY_MS_MAX;
import static dev.odradek.broker.partition.FollowerSpeed.STALL_MS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.partition.DelaySample.Delay;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FollowerSpeedTest {
    private static final long THRESHOLD_MS = 200;

    private final FollowerSpeed speed = new FollowerSpeed(1);
    // A monotonic clock may be negative.
    private long nowMs = -2_000;

    private void add(int count, long delayMs, long othersLatencyMs) {
        for (int i = 0; i < count; i++) {
            speed.add(new Delay(2, delayMs, othersLatencyMs, true, true), THRESHOLD_MS, nowMs);
        }
    }

    private void addEachSecond(int seconds, long delayMs, long othersLatencyMs) {
        for (int i = 0; i < seconds; i++) {
            nowMs += 1_000;
            add(1, delayMs, othersLatencyMs);
        }
    }

    @ParameterizedTest
    @CsvSource({"1499, 0, false", "1500, 0, true", "1500, 299, true", "1500, 300, false"})
    void oneDelayMustBeAStall(long delayMs, long othersLatencyMs, boolean isSlow) {
        add(1, delayMs, othersLatencyMs);
        assertThat(speed.isSlow(nowMs)).isEqualTo(isSlow);
    }

    @ParameterizedTest
    @CsvSource({"200, 0, false", "201, 0, true", "500, 100, false", "501, 100, true"})
    void medianMustExceedThresholdAndOthersLatency(
            long delayMs, long othersLatencyMs, boolean isSlow) {
        addEachSecond(3, delayMs, othersLatencyMs);
        assertThat(speed.isSlow(nowMs)).isEqualTo(isSlow);
    }

    @Test
    void higherThresholdAppliesToStalls() {
        speed.add(new Delay(2, 4_000, 0, false, true), 5_000, nowMs);
        assertThat(speed.isSlow(nowMs)).isFalse();
    }

    @Test
    void ignoresOneHiccupInManyPartitions() {
        add(1_000, 1_000, 0);
        addEachSecond(1, 1_000, 0);
        nowMs += 60_000;
        add(1_000, 1_000, 0);
        assertThat(speed.isSlow(nowMs)).isFalse();
    }

    @Test
    void countsGrowingDelayOnlyOnce() {
        for (int i = 0; i < 4; i++) {
            nowMs += 1_000;
            speed.add(new Delay(2, 300, 0, false, true), THRESHOLD_MS, nowMs);
        }
        assertThat(speed.isSlow(nowMs)).isFalse();
    }

    @Test
    void shortDelaysCountForFiveSeconds() {
        add(100, 1, 1);
        addEachSecond(4, 300, 1);
        assertThat(speed.isSlow(nowMs)).isFalse();
        addEachSecond(1, 300, 1);
        assertThat(speed.isSlow(nowMs)).isTrue();
    }

    @Test
    void rareLongDelaysKeepFollowerSlow() {
        add(1, STALL_MS, 0);
        nowMs += RECOVERY_MS - 1;
        add(1, 300, 0);
        assertThat(speed.isSlow(nowMs + RECOVERY_MS - 1)).isTrue();
        assertThat(speed.isSlow(nowMs + RECOVERY_MS)).isFalse();
    }

    @Test
    void recoveryDoublesWithEachRelapseAndResetsAfterFiveGoodMinutes() {
        List<Long> seconds = new ArrayList<>();
        for (int relapse = 0; relapse < 6; relapse++) {
            add(2, STALL_MS, 0);
            seconds.add(speed.recoveryMs() / 1_000);
            nowMs += speed.recoveryMs();
        }
        nowMs += RECOVERY_MS_MAX + 1;
        add(1, STALL_MS, 0);

        assertThat(seconds).containsExactly(30L, 60L, 120L, 240L, 300L, 300L);
        assertThat(speed.recoveryMs()).isEqualTo(RECOVERY_MS);
    }
}
