package dev.odradek.broker.health;

import dev.odradek.base.text.LogText;
import dev.odradek.broker.node.NodeProblem;
import dev.odradek.broker.node.NodeProblem.Kind;
import dev.odradek.broker.node.NodeReport;
import dev.odradek.wire.json.JsonObject;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/// The problems of a cluster by kind, as text or JSON.
final class HealthReport {
    private static final int DETAILS_MAX = 20;

    /// The states of a cluster, with the exit statuses that monitoring plug-ins use.
    enum Status {
        HEALTHY(0),
        WARNING(1),
        CRITICAL(2),
        UNKNOWN(3);

        final int exitStatus;

        Status(int exitStatus) {
            this.exitStatus = exitStatus;
        }
    }

    private final String clusterId;

    /// The brokers that report each problem. Each of them reports those of the metadata.
    private final Map<Kind, Map<NodeProblem, Set<Integer>>> problems = new TreeMap<>();

    private final Map<Integer, String> versions = new TreeMap<>();
    private final List<String> unchecked = new ArrayList<>();

    HealthReport(String clusterId) {
        this.clusterId = clusterId;
    }

    /// Returns the report for a cluster of which no broker responds.
    static HealthReport unreachable(String reason) {
        var report = new HealthReport("");
        report.unchecked.add(reason);
        return report;
    }

    void add(int broker, NodeReport report) {
        versions.put(broker, report.version() + " " + report.commit());
        report.problems().forEach(problem -> add(broker, problem));
        if (report.omitted() > 0) {
            unchecked(broker, "has " + report.omitted() + " more problems");
        }
    }

    void add(int broker, NodeProblem problem) {
        problems.computeIfAbsent(problem.kind(), _ -> new LinkedHashMap<>())
                .computeIfAbsent(problem, _ -> new TreeSet<>())
                .add(broker);
    }

    void unchecked(int broker, String reason) {
        unchecked.add("Broker " + broker + " " + reason);
    }

    /// Returns a broker that has sent a report, and reaches the active controller.
    Optional<Integer> connectedBroker() {
        var connected = new TreeSet<>(versions.keySet());
        problems.getOrDefault(Kind.NODE_DISCONNECTED, Map.of())
                .values()
                .forEach(connected::removeAll);
        return connected.stream().findFirst();
    }

    Status status() {
        if (problems.keySet().stream().anyMatch(HealthReport::isCritical)) {
            return Status.CRITICAL;
        }
        if (!unchecked.isEmpty()) {
            return Status.UNKNOWN;
        }
        return problems.isEmpty() ? Status.HEALTHY : Status.WARNING;
    }

    private static boolean isCritical(Kind kind) {
        return kind.severity() == NodeProblem.Severity.CRITICAL;
    }

    private List<Kind> kinds() {
        return problems.keySet().stream().sorted(Comparator.comparing(Kind::severity)).toList();
    }

    private Map<NodeProblem, Set<Integer>> of(Kind kind) {
        return Objects.requireNonNull(problems.get(kind));
    }

    private String describe(Kind kind) {
        return kind.describe(
                of(kind).keySet().stream()
                        .map(NodeProblem::partition)
                        .filter(Objects::nonNull)
                        .distinct()
                        .count());
    }

    String text() {
        var lines = new ArrayList<String>();
        for (Kind kind : kinds()) {
            lines.add(kind.severity() + ": " + describe(kind));
            of(kind).entrySet().stream()
                    .limit(DETAILS_MAX)
                    .forEach(each -> lines.add("  " + place(each.getKey(), each.getValue())));
            if (of(kind).size() > DETAILS_MAX) {
                lines.add("  and " + (of(kind).size() - DETAILS_MAX) + " more");
            }
            lines.add("  Runbook: docs/" + kind.runbook());
        }
        unchecked.forEach(each -> lines.add("UNKNOWN: " + each));
        if (!versions.isEmpty()) {
            lines.add(
                    "Status of cluster %s: %s, according to brokers %s"
                            .formatted(clusterId, status(), versions.keySet()));
        }
        return lines.stream().map(LogText::line).collect(Collectors.joining("\n"));
    }

    private static String place(NodeProblem problem, Set<Integer> brokers) {
        String ids = brokers.stream().map(String::valueOf).collect(Collectors.joining(", "));
        String reporters = (brokers.size() == 1 ? "broker " : "brokers ") + ids;
        if (problem.partition() != null) {
            return problem.partition()
                    + " on "
                    + reporters
                    + (problem.firstOffset() < 0 ? "" : ", at offset " + problem.firstOffset());
        }
        if (problem.kind() == Kind.NODE_DOWN) {
            return problem.detail();
        }
        return problem.detail().isEmpty()
                ? reporters
                : problem.detail() + " (from " + reporters + ")";
    }

    /// @param filter applied to each text that may quote an error
    JsonObject json(UnaryOperator<String> filter) {
        var brokers = new JsonObject();
        versions.forEach((id, version) -> brokers.put(id.toString(), version.strip()));
        return new JsonObject()
                .with("clusterId", clusterId)
                .with("status", status().name())
                .with("brokers", brokers)
                .with("problems", kinds().stream().map(kind -> json(kind, filter)).toList())
                .with("unchecked", unchecked.stream().map(filter).toList());
    }

    private JsonObject json(Kind kind, UnaryOperator<String> filter) {
        return new JsonObject()
                .with("kind", kind.name())
                .with("severity", kind.severity().name())
                .with("text", describe(kind))
                .with("runbook", "docs/" + kind.runbook())
                .with(
                        "details",
                        of(kind).entrySet().stream()
                                .map(each -> place(each.getKey(), each.getValue()))
                                .map(filter)
                                .toList());
    }
}
