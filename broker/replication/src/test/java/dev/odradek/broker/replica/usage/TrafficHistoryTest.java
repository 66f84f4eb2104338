package dev.odradek.broker.replica.usage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.replica.usage.TrafficHistory.Sample;
import java.util.List;
import org.junit.jupiter.api.Test;

class TrafficHistoryTest {
    private static Sample bytesIn(long atMs, long bytes) {
        return new Sample(atMs, bytes, 0, 0, 0);
    }

    private static Rates bytesPerSecond(double rate) {
        return new Rates(rate, 0, 0, 0);
    }

    @Test
    void keepsOneHourHoweverOftenItIsSampled() {
        TrafficHistory history = TrafficHistory.EMPTY;
        long endMs = 2 * TrafficHistory.SPAN_MS;
        for (long atMs = 0; atMs <= endMs; atMs += 500) {
            history = history.with(bytesIn(atMs, atMs));
        }

        assertThat(history.samples()).hasSize(361);
        assertThat(history.samples().getFirst().atMs()).isEqualTo(endMs - TrafficHistory.SPAN_MS);
        assertThat(history.current()).isEqualTo(bytesPerSecond(1000));
    }

    @Test
    void startsAgainAfterGapOfMoreThanAnHour() {
        Sample late = bytesIn(TrafficHistory.SPAN_MS + 1, 5000);

        assertThat(TrafficHistory.EMPTY.with(bytesIn(0, 0)).with(late).samples())
                .containsExactly(late);
    }

    @Test
    void averagesOverTheCoveredPartOfAnInterval() {
        var history =
                new TrafficHistory(
                        List.of(bytesIn(0, 0), bytesIn(16_000, 1600), bytesIn(32_000, 6400)));

        assertThat(history.between(-8000, 0)).isNull();
        assertThat(history.between(-8000, 8000)).isEqualTo(bytesPerSecond(100));
        assertThat(history.between(8000, 24_000)).isEqualTo(bytesPerSecond(200));
        assertThat(history.between(40_000, 48_000)).isEqualTo(bytesPerSecond(300));
    }

    @Test
    void currentRatesIgnoreSampleThatIsTooRecent() {
        var history =
                new TrafficHistory(
                        List.of(bytesIn(0, 0), bytesIn(15_990, 0), bytesIn(16_000, 1600)));

        assertThat(history.current()).isEqualTo(bytesPerSecond(100));
        assertThat(TrafficHistory.EMPTY.with(bytesIn(0, 7)).current()).isNull();
    }

    @Test
    void averageOverLongGapIsNotCurrent() {
        var history = new TrafficHistory(List.of(bytesIn(0, 0), bytesIn(600_000, 63_000)));
        assertThat(history.current()).isNull();
        assertThat(history.with(bytesIn(602_000, 63_000)).current()).isEqualTo(Rates.ZERO);
    }
}
