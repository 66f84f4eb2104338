package org.example;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.metrics.KafkaMetric;
import org.apache.kafka.common.metrics.MetricsReporter;
import org.apache.kafka.server.telemetry.ClientTelemetryExporter;
import org.apache.kafka.server.telemetry.ClientTelemetryExporterProvider;

/// A reporter that prints which clients have pushed producer metrics.
public final class HouseMetrics implements MetricsReporter, ClientTelemetryExporterProvider {
    @Override
    public ClientTelemetryExporter clientTelemetryExporter() {
        return (context, payload) -> {
            String bytes = StandardCharsets.ISO_8859_1.decode(payload.data()).toString();
            System.out.println(
                    context.authorizableRequestContext().clientId()
                            + " as "
                            + payload.clientInstanceId()
                            + " pushed "
                            + (bytes.contains("org.apache.kafka.producer.record.send.total")
                                    ? "what it sent"
                                    : "something else"));
        };
    }

    @Override
    public void configure(Map<String, ?> configs) {}

    @Override
    public void init(List<KafkaMetric> metrics) {}

    @Override
    public void metricChange(KafkaMetric metric) {}

    @Override
    public void metricRemoval(KafkaMetric metric) {}

    @Override
    public void close() {}
}
