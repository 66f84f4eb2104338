package dev.odradek.broker.plugin.kafka;

import com.yammer.metrics.core.MetricsRegistry;
import com.yammer.metrics.core.Views;
import dev.odradek.base.logging.RateLimitedLog;
import dev.odradek.base.measure.Histogram;
import dev.odradek.base.measure.Meter;
import dev.odradek.base.measure.Metric;
import dev.odradek.base.measure.MetricName;
import dev.odradek.base.measure.Timer;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.apache.kafka.common.metrics.Gauge;
import org.apache.kafka.common.metrics.Measurable;
import org.apache.kafka.common.metrics.MetricConfig;
import org.apache.kafka.common.metrics.MetricValueProvider;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.server.metrics.KafkaYammerMetrics;
import org.slf4j.LoggerFactory;

/// Exposes the node's metrics in the two registries of Apache Kafka's broker, where reporters look
/// for them. As in Kafka, a metric whose MBean has a `name` key belongs to the Yammer registry. Any
/// other MBean belongs to the Kafka client registry (`org.apache.kafka.common.metrics.Metrics`),
/// which has one metric per MBean attribute.
///
/// Values are computed when they are read. Added and removed metrics are detected by [#refresh].
///
/// Not thread-safe: only one thread at a time may call its methods. Metric values may be read by
/// any thread.
final class KafkaRegistries {
    /// Marks the metrics that this class has added to the Kafka client registry.
    static final MetricConfig EXPOSED = new MetricConfig();

    /// Matches the group and name of metrics that are statistics in Kafka, and therefore always a
    /// `Double`.
    private static final Pattern MEASURED =
            Pattern.compile(
                    "(socket-server|client)-metrics .*|.*-(rate|avg|max|p\\d+)"
                            + "|group-coordinator-metrics (offset-.*|.*-rebalance)-count"
                            + "|group-coordinator-metrics streams-group-topology-description-.*"
                            + "|share-coordinator-metrics (write-total|last-pruned-offset)");

    private static final RateLimitedLog failures =
            RateLimitedLog.forFailures(LoggerFactory.getLogger(KafkaRegistries.class));

    private final dev.odradek.base.measure.Metrics node;
    private final Metrics attributes;
    private final MetricsRegistry yammerRegistry = KafkaYammerMetrics.defaultRegistry();

    /// The exposed metrics, by metric name and key values.
    private final Map<MetricName, Map<List<String>, ExposedMetric>> exposed = new HashMap<>();

    private long round;

    /// @param attributes the Kafka client registry
    KafkaRegistries(dev.odradek.base.measure.Metrics node, Metrics attributes) {
        this.node = node;
        this.attributes = attributes;
    }

    /// A metric of the node that has been added to one of Kafka's registries. The node may supply a
    /// new [Metric] instance for it on each refresh.
    private static final class ExposedMetric implements Views.Source {
        private volatile Metric latest;
        private Runnable removal = () -> {};
        private long seenInRound;

        ExposedMetric(Metric latest) {
            this.latest = latest;
        }

        @Override
        public Object read(String attribute) {
            return latest.read(attribute);
        }

        @Override
        public double quantile(double quantile) {
            return switch (latest) {
                case Histogram histogram -> histogram.quantile(quantile);
                case Timer timer -> timer.quantile(quantile);
                case Meter _, Metric.Gauge _, Metric.Group _ -> 0;
            };
        }
    }

    /// Adds the metrics that have appeared since the last call, and removes those that have
    /// disappeared.
    void refresh() {
        round++;
        node.forEach((kind, sources) -> {
            if (!isPlainMBean(kind)) {
                Map<List<String>, ExposedMetric> known =
                        exposed.computeIfAbsent(kind, _ -> new HashMap<>());
                sources.forEach(source ->
                        source.forEach((metric, values) ->
                                markSeen(kind, known, metric, List.of(values))));
            }
        });
        exposed.values().forEach(this::removeUnseen);
    }

    /// Removes all metrics, because the Yammer registry outlives the node.
    void clear() {
        round++;
        exposed.values().forEach(this::removeUnseen);
    }

    /// Whether Kafka registers this MBean directly with JMX, so that it is in neither metrics
    /// registry.
    private static boolean isPlainMBean(MetricName kind) {
        return kind.type().equals("app-info") && kind.keys().contains("id");
    }

    private void markSeen(
            MetricName kind,
            Map<List<String>, ExposedMetric> known,
            Metric metric,
            List<String> values) {
        ExposedMetric found = known.get(values);
        if (found == null) {
            found = new ExposedMetric(metric);
            known.put(values, found);
            found.removal = add(kind, values, found);
        }
        found.latest = metric;
        found.seenInRound = round;
    }

    private void removeUnseen(Map<List<String>, ExposedMetric> known) {
        Iterator<ExposedMetric> all = known.values().iterator();
        while (all.hasNext()) {
            ExposedMetric each = all.next();
            if (each.seenInRound != round) {
                all.remove();
                each.removal.run();
            }
        }
    }

    /// @return a task that removes the metric
    private Runnable add(MetricName kind, List<String> values, ExposedMetric metric) {
        var tags = new LinkedHashMap<String, String>();
        for (int i = 0; i < values.size(); i++) {
            tags.put(kind.keys().get(i), values.get(i));
        }
        // With an agent, the registry may come from any Kafka release. All have getMetricName.
        return kind.name().isEmpty()
                ? addAttributes(kind.type(), tags, metric)
                : addNamed(
                        KafkaYammerMetrics.getMetricName(
                                kind.domain(), kind.type(), kind.name(), tags),
                        metric);
    }

    private Runnable addAttributes(String group, Map<String, String> tags, ExposedMetric metric) {
        List<org.apache.kafka.common.MetricName> names =
                metric.latest.attributes().stream()
                        .map(attribute -> attributes.metricName(attribute, group, tags))
                        .toList();
        for (org.apache.kafka.common.MetricName name : names) {
            var _ = attributes.addMetricIfAbsent(name, EXPOSED, value(name, metric));
        }
        return () -> names.forEach(attributes::removeMetric);
    }

    private static MetricValueProvider<?> value(
            org.apache.kafka.common.MetricName name, ExposedMetric metric) {
        if (MEASURED.matcher(name.group() + " " + name.name()).matches()) {
            Measurable number = (_, _) -> ((Number) metric.read(name.name())).doubleValue();
            return number;
        }
        Gauge<Object> value = (_, _) -> metric.read(name.name());
        return value;
    }

    private Runnable addNamed(com.yammer.metrics.core.MetricName name, ExposedMetric metric) {
        var view =
                switch (metric.latest) {
                    case Meter _ -> Views.meter(metric);
                    case Histogram _ -> Views.histogram(metric);
                    case Timer _ -> Views.timer(metric);
                    case Metric.Gauge _, Metric.Group _ -> Views.gauge(metric);
                };
        changeRegistry(() -> Views.add(yammerRegistry, name, view));
        return () -> changeRegistry(() -> yammerRegistry.removeMetric(name));
    }

    /// Applies a change to the Yammer registry, whose listeners are notified synchronously and may
    /// throw.
    private static void changeRegistry(Runnable change) {
        try {
            change.run();
        } catch (RuntimeException | LinkageError e) {
            String prefix = "A custom listener of KafkaYammerMetrics failed";
            failures.error(
                    RateLimitedLog.failureKey(prefix, e),
                    () ->
                            prefix
                                    + ", so it may miss a metric. Fix the listener: "
                                    + Plugin.describe(e));
        }
    }
}
