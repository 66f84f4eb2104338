package org.example;

import com.yammer.metrics.core.Gauge;
import com.yammer.metrics.core.Metric;
import com.yammer.metrics.core.MetricName;
import com.yammer.metrics.core.MetricsRegistryListener;
import org.apache.kafka.server.metrics.KafkaYammerMetrics;

/// A Java agent that reads the broker state from Kafka's metrics registry, as Strimzi's agent does.
public final class HouseAgent implements MetricsRegistryListener {
    /// An agent that needs none of Kafka's classes, like the JMX exporter.
    public static final class Independent {
        private Independent() {}

        public static void premain(String arguments) {}
    }

    public static void premain(String arguments) {
        KafkaYammerMetrics.defaultRegistry().addListener(new HouseAgent());
    }

    @Override
    public void onMetricAdded(MetricName name, Metric metric) {
        if (name.getName().equals("BrokerState")) {
            byte state = (byte) ((Gauge<?>) metric).value();
            System.out.println("House agent: the broker is in state " + state);
        }
    }

    @Override
    public void onMetricRemoved(MetricName name) {}
}
