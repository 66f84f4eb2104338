package dev.odradek.broker.metrics.text;

import dev.odradek.broker.telemetry.ClientMetric;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/// Writes the metrics that clients have pushed to this broker (KIP-714). Clients choose the names
/// and labels, so a prefix separates them from the node's metrics, and invalid characters become
/// `_`.
///
/// Thread-safe.
public final class ClientText {
    private static final String PREFIX = "client_";
    private static final Pattern FORBIDDEN = Pattern.compile("[^a-zA-Z0-9_]");

    /// Prometheus reserves labels with this prefix.
    private static final String RESERVED = "__";

    private final Consumer<Consumer<ClientMetric>> metrics;

    /// @param metrics passes the latest values to the given consumer
    public ClientText(Consumer<Consumer<ClientMetric>> metrics) {
        this.metrics = metrics;
    }

    void write(TextWriter out) {
        var byName = new TreeMap<String, List<ClientMetric>>();
        metrics.accept(metric ->
                byName.computeIfAbsent(PREFIX + sanitize(metric.name()), _ -> new ArrayList<>())
                        .add(metric));
        byName.forEach((name, all) -> write(out, name, all));
    }

    private static void write(TextWriter out, String name, List<ClientMetric> all) {
        SeriesType type = all.getFirst().isCounter() ? SeriesType.COUNTER : SeriesType.GAUGE;
        out.bytes(MetricFamily.heading(name, type, "Pushed by clients"));
        Map<List<String>, LineTemplate> lines = new HashMap<>();
        var written = new HashSet<Map<String, String>>();
        for (ClientMetric metric : all) {
            Map<String, String> labels = labels(metric);
            if (written.add(labels)) {
                List<String> names = List.copyOf(labels.keySet());
                lines.computeIfAbsent(names, _ -> new LineTemplate(name, names, ""))
                        .write(out, metric.value(), labels.values().toArray(new String[0]));
            }
        }
    }

    /// The client ID and instance ID come from the request, and take precedence over pushed
    /// attributes, which are untrusted.
    private static Map<String, String> labels(ClientMetric metric) {
        Map<String, String> labels = new LinkedHashMap<>();
        labels.put("client_id", metric.client().clientId());
        labels.put("client_instance_id", metric.client().instanceId().toString());
        metric.attributes()
                .forEach((attribute, value) -> {
                    String label = sanitize(attribute);
                    boolean isLabel = !label.isEmpty() && !Character.isDigit(label.charAt(0));
                    if (isLabel && !label.startsWith(RESERVED)) {
                        labels.putIfAbsent(label, value);
                    }
                });
        return labels;
    }

    private static String sanitize(String name) {
        return FORBIDDEN.matcher(name).replaceAll("_");
    }
}
