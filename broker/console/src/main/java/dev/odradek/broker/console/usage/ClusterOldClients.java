package dev.odradek.broker.console.usage;

import dev.odradek.broker.dispatch.OldClient;
import dev.odradek.broker.dispatch.OldClientReport;
import dev.odradek.broker.security.sasl.scram.RepeatedNonce;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The old clients of all brokers.
///
/// @param reports by broker ID
/// @param missing the reason for each broker without a report, by broker ID
public record ClusterOldClients(
        Map<Integer, OldClientReport> reports, Map<Integer, String> missing) {
    /// One client, with the entries of the brokers that have served it, by broker ID.
    public record Row(OldClient client, Map<Integer, OldClientReport.Entry> entries) {
        public long lastSeenMs() {
            return entries.values().stream()
                    .mapToLong(OldClientReport.Entry::lastSeenMs)
                    .max()
                    .orElseThrow();
        }

        public List<String> requests() {
            return entries.values().stream()
                    .flatMap(each -> each.requests().stream())
                    .map(RepeatedNonce::describe)
                    .distinct()
                    .sorted()
                    .toList();
        }
    }

    /// Returns each client once, in no particular order.
    public List<Row> rows() {
        var rows = new HashMap<OldClient, Row>();
        reports.forEach((broker, report) -> {
            for (OldClientReport.Entry each : report.entries()) {
                rows.computeIfAbsent(each.client(), client -> new Row(client, new TreeMap<>()))
                        .entries()
                        .put(broker, each);
            }
        });
        return List.copyOf(rows.values());
    }

    /// Returns the brokers that report only some of their old clients.
    public List<Integer> truncated() {
        return reports.entrySet().stream()
                .filter(each -> each.getValue().isTruncated())
                .map(Map.Entry::getKey)
                .toList();
    }
}
