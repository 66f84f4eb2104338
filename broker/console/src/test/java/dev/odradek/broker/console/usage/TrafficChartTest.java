package dev.odradek.broker.console.usage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.replica.usage.TrafficHistory;
import dev.odradek.broker.replica.usage.TrafficHistory.Sample;
import dev.odradek.wire.json.JsonObject;
import java.util.Collections;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class TrafficChartTest {
    private static TrafficHistory steady(long fromMs, long toMs, long bytesPerSecond) {
        return new TrafficHistory(
                List.of(
                        new Sample(fromMs, 0, 0, 0, 0),
                        new Sample(toMs, bytesPerSecond * (toMs - fromMs) / 1000, 0, 0, 0)));
    }

    @Test
    void countsRestartedBrokerOnlySinceItsStart() {
        JsonObject chart =
                TrafficChart.of(
                        List.of(steady(-15_000, 24_000, 100), steady(12_000, 18_000, 7)), 25_000);

        assertThat(chart)
                .containsEntry("brokers", List.of(1, 1, 1, 2, 2))
                .containsEntry("bytesIn", List.of(100.0, 100.0, 100.0, 107.0, 107.0));
    }

    @Test
    void showsAtMostOneHour() {
        long nowMs = 5 * TrafficHistory.SPAN_MS;

        var history =
                new TrafficHistory(
                        LongStream.of(0, nowMs - 10_000, nowMs)
                                .mapToObj(ms -> new Sample(ms, ms / 1000, 0, 0, 0))
                                .toList());

        assertThat(TrafficChart.of(List.of(history), nowMs))
                .containsEntry("bytesIn", Collections.nCopies(360, 1.0));
    }
}
