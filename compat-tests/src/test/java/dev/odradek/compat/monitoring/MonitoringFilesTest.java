package dev.odradek.compat.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.odradek.compat.harness.Child;
import dev.odradek.compat.harness.Home;
import dev.odradek.compat.harness.Requirement;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Checks the alerts and the dashboard without a node. `AlertsIT` runs them against a cluster, and
/// `ManualTest` checks the links to the runbooks.
class MonitoringFilesTest {
    private static final Path TESTS = AlertRules.DIRECTORY.resolve("alerts-test.yml");
    private static final int GRID_COLUMNS = 24;

    @Test
    void rulesPassTheirUnitTests() {
        promtool("test", "rules", TESTS.toString());
    }

    @Test
    void everyAlertIsAnnotatedAndTestedInBothStates() throws IOException {
        String tests = Files.readString(TESTS);
        AlertRules rules = AlertRules.read();

        assertThat(rules.alerts()).hasSize(rules.text().split("- alert:", -1).length - 1);
        for (AlertRules.Alert alert : rules.alerts()) {
            assertThat(alert.text())
                    .containsPattern("severity: (warning|critical)\n")
                    .contains("summary: ", "runbook_url: ")
                    .doesNotContainPattern("job *(=|!)");
            assertThat(tests)
                    .containsPattern(alert.name() + "\n +exp_alerts:\n")
                    .contains(alert.name() + ", exp_alerts: []");
        }
    }

    @Test
    void dashboardQueriesAreValid(@TempDir Path directory) throws IOException {
        List<Map<String, String>> rules = new ArrayList<>();
        for (Dashboard.Query query : Dashboard.read().queries("selected", "1m")) {
            assertThat(query.expression()).contains("cluster_id=\"selected\"").doesNotContain("$");
            rules.add(Map.of("record", "query" + rules.size(), "expr", query.expression()));
        }
        // JSON is valid YAML.
        Path file = directory.resolve("queries.yml");
        var groups = List.of(Map.of("name", "dashboard", "rules", rules));
        new ObjectMapper().writeValue(file.toFile(), Map.of("groups", groups));

        promtool("check", "rules", file.toString());
    }

    /// Grafana's window for a rate is four times a query's minimum step, or one minute without one.
    @Test
    void ratesHaveSeveralSamplesAtOneScrapePerMinute() throws IOException {
        assertThat(Dashboard.read().json().findParents("expr"))
                .filteredOn(target -> target.required("expr").asText().contains("$__rate_interval"))
                .isNotEmpty()
                .allSatisfy(target -> assertThat(target.path("interval").asText()).isEqualTo("1m"));
    }

    @Test
    void panelsHaveUnitsAndUseTheSelectedDataSource() throws IOException {
        assertThat(Dashboard.read().panels())
                .filteredOn(panel -> !panel.required("type").asText().equals("row"))
                .isNotEmpty()
                .allSatisfy(panel -> {
                    assertThat(panel.at("/datasource/uid").asText()).isEqualTo("${datasource}");
                    assertThat(panel.at("/fieldConfig/defaults/unit").asText()).isNotEmpty();
                    assertThat(panel.path("description").asText()).isNotEmpty();
                    assertThat(panel.findValuesAsText("refId"))
                            .isNotEmpty()
                            .doesNotHaveDuplicates();
                });
    }

    @Test
    void panelsHaveDistinctIdsAndPlaces() throws IOException {
        List<JsonNode> panels = Dashboard.read().panels();
        assertThat(panels).extracting(panel -> panel.required("id")).doesNotHaveDuplicates();

        var taken = new HashSet<List<Integer>>();
        for (JsonNode panel : panels) {
            JsonNode place = panel.required("gridPos");
            int left = place.required("x").asInt();
            int right = left + place.required("w").asInt();
            int top = place.required("y").asInt();
            assertThat(right).isLessThanOrEqualTo(GRID_COLUMNS);
            for (int y = top; y < top + place.required("h").asInt(); y++) {
                for (int x = left; x < right; x++) {
                    assertThat(taken.add(List.of(x, y)))
                            .as("%s has its own place", panel.get("title"))
                            .isTrue();
                }
            }
        }
    }

    private static void promtool(String... arguments) {
        Requirement.program("promtool", "prometheus");
        var command = new ArrayList<>(List.of("promtool"));
        command.addAll(List.of(arguments));
        Child.Ended ended = Child.run(Home.work().resolve("promtool"), Map.of(), command);
        assertThat(ended.status()).as("%s%s", ended.out(), ended.err()).isZero();
    }
}
