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

/// What clients have pushed to this broker (KIP-714). They choose names and labels: a prefix keeps
/// them from those of the node, and what the format does not allow becomes `_`.
///
/// Threads: any.
public final class ClientText {
    private static final String PREFIX = "client_";
    private static final Pattern FORBIDDEN = Pattern.compile("[^a-zA-Z0-9_]");

    /// Labels that begin so belong to Prometheus.
    private static final String RESERVED = "__";

    private final Consumer<Consumer<ClientMetric>> metrics;

    /// @param metrics shows the newest values to whom it is given
    public ClientText(Consumer<Consumer<ClientMetric>> metrics) {
        this.metrics = metrics;
    }

    void write(TextWriter out) {
        var byName = new TreeMap<String, List<ClientMetric>>();
        metrics.accept(metric ->
                byName.computeIfAbsent(PREFIX + allowed(metric.name()), _ -> new ArrayList<>())
                        .add(metric));
        byName.forEach((name, all) -> write(out, name, all));
    }

    private static void write(TextWriter out, String name, List<ClientMetric> all) {
        SeriesType type = all.getFirst().isCounter() ? SeriesType.COUNTER : SeriesType.GAUGE;
        out.bytes(Family.heading(name, type, "Pushed by clients"));
        Map<List<String>, Line> lines = new HashMap<>();
        var written = new HashSet<Map<String, String>>();
        for (ClientMetric metric : all) {
            Map<String, String> labels = labels(metric);
            if (written.add(labels)) {
                List<String> names = List.copyOf(labels.keySet());
                lines.computeIfAbsent(names, _ -> new Line(name, names, ""))
                        .write(out, metric.value(), labels.values().toArray(new String[0]));
            }
        }
    }

    /// Who the client is comes from its requests: it does not say so itself, or could say anything.
    private static Map<String, String> labels(ClientMetric metric) {
        Map<String, String> labels = new LinkedHashMap<>();
        labels.put("client_id", metric.client().clientId());
        labels.put("client_instance_id", metric.client().instanceId().toString());
        metric.attributes()
                .forEach((attribute, value) -> {
                    String label = allowed(attribute);
                    boolean isLabel = !label.isEmpty() && !Character.isDigit(label.charAt(0));
                    if (isLabel && !label.startsWith(RESERVED)) {
                        labels.putIfAbsent(label, value);
                    }
                });
        return labels;
    }

    private static String allowed(String name) {
        return FORBIDDEN.matcher(name).replaceAll("_");
    }
}
