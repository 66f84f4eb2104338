package dev.odradek.broker.metrics.text;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.measure.Metric;
import dev.odradek.base.measure.Metrics;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// The expected series are those that JMX exporter 1.0.1 produces from the MBeans of Kafka 4.3.1,
/// with the rules of Strimzi and of Confluent.
class NamingTest {
    /// Maps the series that the exporter produces for keys that its rules do not anticipate to the
    /// corrected series that Odradek exposes.
    private static final Map<String, String> CORRECTED =
            Map.of(
                    "kafka_log_log_retentionsizein_percent{topic_x_partition}",
                    "kafka_log_log_retentionsizein_percent{partition,topic}",
                    "kafka_server_fetcherstats_requests_total{brokerPort,clientId_x_brokerHost}",
                    "kafka_server_fetcherstats_requests_total{broker,clientId}",
                    "kafka_network_requestmetrics_requestspersec_fifteenminuterate{request}",
                    "kafka_network_requestmetrics_requestspersec_fifteenminuterate{request,version}",
                    "kafka_network_requestmetrics_requestspersec_fiveminuterate{request}",
                    "kafka_network_requestmetrics_requestspersec_fiveminuterate{request,version}",
                    "kafka_network_requestmetrics_requestspersec_oneminuterate{request}",
                    "kafka_network_requestmetrics_requestspersec_oneminuterate{request,version}");

    @ParameterizedTest
    @EnumSource
    void metricNamesMatchJmxExporterRules(Naming naming) throws IOException {
        var metrics = new Metrics();
        for (String line : lines("kafka-mbeans.txt")) {
            String[] parts = line.split("  ", 2);
            Map<String, Supplier<?>> values = new LinkedHashMap<>();
            for (String attribute : parts[1].split(" ")) {
                values.put(
                        attribute,
                        () ->
                                switch (attribute) {
                                    case "current-state" -> "leader";
                                    case "EventType", "RateUnit", "LatencyUnit" -> "text";
                                    default -> 1;
                                });
            }
            metrics.add(parts[0], new Metric.Group(values));
        }

        var bytes = new ByteArrayOutputStream();
        var out = new TextWriter(bytes);
        new RegistryText(metrics, naming).write(out);
        out.flush();

        Set<String> exposed = series(bytes.toString(StandardCharsets.UTF_8).lines().toList());
        Set<String> expected =
                series(lines(naming.name().toLowerCase(java.util.Locale.ROOT) + "-series.txt"))
                        .stream()
                        .map(each -> CORRECTED.getOrDefault(each, each))
                        .collect(Collectors.toCollection(TreeSet::new));
        assertThat(exposed).containsAll(expected);
    }

    private static List<String> lines(String resource) throws IOException {
        try (InputStream file = NamingTest.class.getResourceAsStream(resource)) {
            assertThat(file).as(resource).isNotNull();
            return new String(file.readAllBytes(), StandardCharsets.UTF_8).lines().toList();
        }
    }

    /// Returns each series as its metric name and its sorted label names.
    private static Set<String> series(List<String> lines) {
        return lines.stream()
                .filter(line -> !line.startsWith("#"))
                .map(line -> line.replaceAll(" \\S+$", ""))
                .map(line -> {
                    int brace = line.indexOf('{');
                    return brace < 0
                            ? line
                            : line.substring(0, brace)
                                    + Arrays.stream(
                                                    line.substring(brace + 1, line.length() - 1)
                                                            .split(","))
                                            .map(label ->
                                                    label.startsWith("quantile")
                                                            ? label
                                                            : label.replaceAll("=.*", ""))
                                            .sorted()
                                            .collect(Collectors.joining(",", "{", "}"));
                })
                .collect(Collectors.toCollection(TreeSet::new));
    }
}
