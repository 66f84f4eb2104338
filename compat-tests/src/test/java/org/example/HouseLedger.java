package org.example;

import com.yammer.metrics.core.Metric;
import com.yammer.metrics.core.MetricName;
import com.yammer.metrics.core.MetricsRegistryListener;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import kafka.metrics.KafkaMetricsReporter;
import kafka.utils.VerifiableProperties;
import org.apache.kafka.common.metrics.KafkaMetric;
import org.apache.kafka.common.metrics.MetricsReporter;
import org.apache.kafka.server.metrics.KafkaYammerMetrics;

/// A reporter that prints the metrics added to and removed from both of Kafka's registries.
public final class HouseLedger
        implements MetricsReporter, KafkaMetricsReporter, MetricsRegistryListener {
    private static void say(String what, String metric) {
        System.out.println("House ledger: " + what + " " + metric);
    }

    @Override
    public void init(VerifiableProperties settings) {
        KafkaYammerMetrics.defaultRegistry().addListener(this);
    }

    @Override
    public void onMetricAdded(MetricName name, Metric metric) {
        Class<?> type = metric.getClass();
        while (type.getSuperclass() != Object.class) {
            type = type.getSuperclass();
        }
        say("+", name.getMBeanName() + " " + name.getScope() + " " + type.getSimpleName());
    }

    @Override
    public void onMetricRemoved(MetricName name) {
        say("-", name.getMBeanName() + " " + name.getScope());
    }

    @Override
    public void configure(Map<String, ?> configs) {}

    @Override
    public void init(List<KafkaMetric> metrics) {
        metrics.forEach(this::metricChange);
    }

    private static String name(KafkaMetric metric) {
        var name = metric.metricName();
        return name.group() + new TreeMap<>(name.tags()) + " " + name.name();
    }

    @Override
    public void metricChange(KafkaMetric metric) {
        say("+", name(metric) + (metric.isMeasurable() ? " Measurable" : " Gauge"));
    }

    @Override
    public void metricRemoval(KafkaMetric metric) {
        say("-", name(metric));
    }

    @Override
    public void close() {}
}
