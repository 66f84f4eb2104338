package dev.odradek.broker.check;

import dev.odradek.broker.check.Finding.Area;
import dev.odradek.broker.check.Finding.Kind;
import dev.odradek.wire.json.JsonObject;
import java.nio.charset.StandardCharsets;
import java.util.List;

/// The result of the check, as text or JSON. `docs/reference/check.md` documents both.
///
/// @param withCluster whether the running cluster was to be checked
record Report(List<Finding> findings, boolean withCluster) {
    static final int PASSED = 0;
    static final int FAILED = 1;
    static final int USAGE_ERROR = 2;
    static final int CANNOT_STOP_NOW = 3;

    private static final int JSON_VERSION = 1;

    int status() {
        List<Finding> problems = of(Kind.PROBLEM);
        if (problems.isEmpty()) {
            return PASSED;
        }
        return problems.stream().allMatch(problem -> problem.area() == Area.AVAILABILITY)
                ? CANNOT_STOP_NOW
                : FAILED;
    }

    private List<Finding> of(Kind kind) {
        return findings.stream().filter(finding -> finding.kind() == kind).distinct().toList();
    }

    String json() {
        var report =
                new JsonObject()
                        .with("version", JSON_VERSION)
                        .with("ok", status() == PASSED)
                        .with("status", status());
        for (Kind kind : Kind.values()) {
            report.put(kind.field, of(kind).stream().map(Finding::toJson).toList());
        }
        return new String(report.toBytes(), StandardCharsets.UTF_8);
    }

    String text() {
        var text = new StringBuilder();
        for (Kind kind : Kind.values()) {
            List<Finding> section = of(kind);
            if (section.isEmpty()) {
                continue;
            }
            text.append(kind.heading).append(":\n");
            for (Finding finding : section) {
                text.append("  - ").append(finding.message()).append('\n');
                if (finding.link() != null) {
                    text.append("    See ").append(finding.link()).append('\n');
                }
            }
            text.append('\n');
        }
        return text.append(verdict()).toString();
    }

    private String verdict() {
        int count = of(Kind.PROBLEM).size();
        return switch (status()) {
            case PASSED ->
                    withCluster
                            ? "OK: the node will start, and it can be stopped now."
                            : "OK: the node will start.";
            case CANNOT_STOP_NOW -> "WAIT: the node will start, but do not stop it now.";
            default ->
                    "FAILED: fix %s before you replace this node."
                            .formatted(count == 1 ? "the problem" : "the " + count + " problems");
        };
    }
}
