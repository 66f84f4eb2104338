package dev.odradek.broker.verify;

import dev.odradek.broker.verify.VerifyFinding.Kind;
import dev.odradek.wire.json.JsonObject;
import java.util.Comparator;
import java.util.List;

/// The result of a verification, as text or JSON.
record VerifyReport(List<VerifyFinding> findings, long logs, long segments, long bytes) {
    static final int INTACT = 0;
    static final int DAMAGED = 1;
    static final int USAGE_ERROR = 2;
    static final int INCOMPLETE = 3;

    private static final int JSON_VERSION = 1;

    int status() {
        return !of(Kind.DAMAGE).isEmpty()
                ? DAMAGED
                : of(Kind.UNCHECKED).isEmpty() ? INTACT : INCOMPLETE;
    }

    private List<VerifyFinding> of(Kind kind) {
        return findings.stream()
                .filter(each -> each.kind() == kind)
                .sorted(Comparator.comparing(VerifyFinding::file))
                .toList();
    }

    String json() {
        var report =
                new JsonObject()
                        .with("version", JSON_VERSION)
                        .with("ok", status() == INTACT)
                        .with("status", status())
                        .with("logs", logs)
                        .with("segments", segments)
                        .with("bytes", bytes);
        for (Kind kind : Kind.values()) {
            report.put(kind.field, of(kind).stream().map(VerifyFinding::json).toList());
        }
        return report.toText();
    }

    String text() {
        var text = new StringBuilder();
        for (Kind kind : Kind.values()) {
            if (!of(kind).isEmpty()) {
                text.append(kind.heading).append(":\n");
                of(kind).forEach(each ->
                        text.append("  ").append(printable(each.text())).append('\n'));
                text.append('\n');
            }
        }
        text.append(
                "Read %s in %s of %s. "
                        .formatted(
                                VerifyProgress.size(bytes),
                                count(segments, "segment"),
                                count(logs, "log")));
        return text.append(
                        switch (status()) {
                            case INTACT -> "No damage found.";
                            case DAMAGED ->
                                    "Found damage; see docs/operating/runbook-disks.md#replace-a-damaged-replica.";
                            default -> "Found no damage, but could not check everything.";
                        })
                .toString();
    }

    /// A message may quote the bytes of a damaged file.
    private static String printable(String line) {
        return line.replaceAll("\\p{Cc}", "?");
    }

    private static String count(long number, String noun) {
        return number + " " + noun + (number == 1 ? "" : "s");
    }
}
