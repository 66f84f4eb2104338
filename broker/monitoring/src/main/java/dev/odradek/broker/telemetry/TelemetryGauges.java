package dev.odradek.broker.telemetry;

import dev.odradek.base.measure.Meter;
import dev.odradek.base.measure.Metric;
import dev.odradek.base.measure.Metrics;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Supplier;

/// Registers the broker's metrics about the clients that push telemetry.
public final class TelemetryGauges {
    private TelemetryGauges() {}

    public static void add(Metrics metrics, ClientMetrics clients) {
        Map<String, Supplier<?>> values = new LinkedHashMap<>();
        values.put("instance-count", clients::instanceCount);
        Meter unknown = clients.unknownSubscriptionRequests();
        values.put("unknown-subscription-request-count", unknown::count);
        values.put("unknown-subscription-request-rate", unknown::oneMinuteRate);
        metrics.add("kafka.server:type=client-metrics", new Metric.Group(values));
    }
}
