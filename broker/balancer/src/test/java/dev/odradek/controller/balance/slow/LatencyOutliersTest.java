package dev.odradek.controller.balance.slow;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.balance.report.SlownessReport;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntBinaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class LatencyOutliersTest {
    @ParameterizedTest
    @ValueSource(ints = {3, 4, 5, 30})
    void blamesOnlyTheBrokerWhoseLinksAreAllSlow(int brokers) {
        var reports = fetches(brokers, (from, to) -> from == 1 || to == 1 ? 300 : 2);

        assertThat(find(reports))
                .isEqualTo(
                        Map.of(
                                1,
                                "Fetches from this broker take 300 ms; the cluster's median is 2"
                                        + " ms."));
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3, 4, 30})
    void blamesNoBrokerForOneBadLink(int brokers) {
        assertThat(find(fetches(brokers, (from, to) -> from + to == 3 ? 900 : 2))).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3, 4, 30})
    void blamesNoBrokerForOneSlowReporter(int brokers) {
        assertThat(find(fetches(brokers, (from, _) -> from == 1 ? 900 : 2))).isEmpty();
    }

    @Test
    void findsKafkaBrokerThroughTwoPartnersButNotThroughOne() {
        var reports = fetches(3, (_, to) -> to == 3 ? 400 : 2);
        reports.remove(3);
        // Each of the two reporters has only the other as a witness.
        assertThat(find(reports)).containsOnlyKeys(3);

        reports.remove(2);
        assertThat(find(reports)).isEmpty();
    }

    @Test
    void ignoresReportsOfFencedBrokers() {
        var reports = fetches(4, (from, to) -> to == 1 && from > 2 ? 400 : 2);

        assertThat(find(reports)).containsOnlyKeys(1);
        assertThat(LatencyOutliers.find(reports, id -> id != 4)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "201, 40, true",
        "200, 1, false",
        "250, 50, false",
        "251, 50, true",
        "2147483647, 2147483647, false"
    })
    void requiresBothThresholdsEvenWithTwoBrokers(int ms, int otherMs, boolean isSlow) {
        assertThat(find(flushes(ms, otherMs)).containsKey(1)).isEqualTo(isSlow);
    }

    @Test
    void blamesNoBrokerIfMostAreSlowOrThereIsOnlyOne() {
        assertThat(find(flushes(900, 900, 1))).isEmpty();
        assertThat(find(flushes(900))).isEmpty();
    }

    @Test
    void namesTheSlowDirectory() {
        assertThat(find(flushes(3, 900, 1)))
                .isEqualTo(
                        Map.of(2, "Flushes in /disk2 take 900 ms; the cluster's median is 3 ms."));
    }

    private static Map<Integer, String> find(SortedMap<Integer, SlownessReport> reports) {
        return LatencyOutliers.find(reports, _ -> true);
    }

    private static SortedMap<Integer, SlownessReport> fetches(int brokers, IntBinaryOperator ms) {
        var reports = new TreeMap<Integer, SlownessReport>();
        for (int from = 1; from <= brokers; from++) {
            var fetchMs = new TreeMap<Integer, Integer>();
            for (int to = 1; to <= brokers; to++) {
                fetchMs.put(to, ms.applyAsInt(from, to));
            }
            fetchMs.remove(from);
            reports.put(from, new SlownessReport(fetchMs, null, false, List.of(), List.of()));
        }
        return reports;
    }

    private static SortedMap<Integer, SlownessReport> flushes(int... ms) {
        var reports = new TreeMap<Integer, SlownessReport>();
        for (int id = 1; id <= ms.length; id++) {
            var flush = new SlownessReport.Flush("/disk" + id, ms[id - 1]);
            reports.put(
                    id, new SlownessReport(new TreeMap<>(), flush, false, List.of(), List.of()));
        }
        return reports;
    }
}
