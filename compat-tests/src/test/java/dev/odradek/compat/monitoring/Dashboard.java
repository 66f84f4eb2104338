package dev.odradek.compat.monitoring;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// The content of `package/monitoring/dashboard.json`.
record Dashboard(JsonNode json) {
    /// @param isInstant whether Grafana evaluates it only at the end of the time range
    record Query(String panel, String expression, boolean isInstant) {}

    static Dashboard read() throws IOException {
        return new Dashboard(
                new ObjectMapper()
                        .readTree(AlertRules.DIRECTORY.resolve("dashboard.json").toFile()));
    }

    /// Returns the panels, including the headings of rows.
    List<JsonNode> panels() {
        return json.required("panels").valueStream().toList();
    }

    /// Returns the queries of all panels, with values for the variables and all nodes selected.
    List<Query> queries(String clusterId, String rateInterval) {
        var queries = new ArrayList<Query>();
        for (JsonNode panel : panels()) {
            for (JsonNode target : panel.path("targets")) {
                String expression =
                        target.required("expr")
                                .asText()
                                .replace("$cluster", clusterId)
                                .replace("$node", ".*")
                                .replace("$__rate_interval", rateInterval);
                queries.add(
                        new Query(
                                panel.required("title").asText(),
                                expression,
                                target.path("instant").asBoolean()));
            }
        }
        return queries;
    }
}
