package dev.odradek.controller.balance.slow;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.balance.report.SlownessReport;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReachabilityTest {
    /// Each word is the report of one broker, from ID 0, with a character per partner: `+` for a
    /// response, `x` for a failure.
    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "one direction, .+x +.x ++., [2]",
        "both directions, .+x +.x xx., [2]",
        "a Kafka broker, .+x +.x ..., [2]",
        "one of two, .x +., [1]",
        "two that are cut apart, .x x., []",
        "one bad link, .+x +.+ x+., []",
        "wrong credentials, .++ +.+ xx., []",
        "a single witness, .+x +.. ++., []",
        "most brokers, .+xxx +.xxx ..... ..... ....., []"
    })
    void needsReachableWitnessesAndNoResponse(String name, String probes, String expected) {
        var reports = new TreeMap<Integer, SlownessReport>();
        for (String row : probes.split(" ", -1)) {
            var fetchMs = new TreeMap<Integer, Integer>();
            for (int id = 0; id < row.length(); id++) {
                if (row.charAt(id) != '.') {
                    fetchMs.put(id, row.charAt(id) == '+' ? 1 : SlownessReport.NO_RESPONSE_MS);
                }
            }
            reports.put(
                    reports.size(), new SlownessReport(fetchMs, null, false, List.of(), List.of()));
        }

        assertThat(Reachability.findUnreachable(reports, reports.keySet()))
                .as(name)
                .hasToString(expected);
    }
}
