package dev.odradek.broker.plugin.kafka;

import dev.odradek.broker.plugin.PluginClass;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.common.metrics.JmxReporter;
import org.apache.kafka.common.metrics.KafkaMetric;
import org.apache.kafka.common.metrics.KafkaMetricsContext;
import org.apache.kafka.common.metrics.MetricConfig;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.metrics.Monitorable;
import org.apache.kafka.common.metrics.internals.PluginMetricsImpl;
import org.apache.kafka.common.utils.Time;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The metrics of plug-ins, exposed over JMX under the names that they have in Kafka. Source:
/// KIP-877.
final class PluginMetricsRegistry implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(PluginMetricsRegistry.class);

    private final Metrics metrics =
            new Metrics(
                    new MetricConfig(),
                    new CopyOnWriteArrayList<>(List.of(new PluginBeans())),
                    Time.SYSTEM,
                    false,
                    new KafkaMetricsContext("kafka.server"));

    /// A JMX reporter that registers only the metrics of plug-ins. It skips the node's own metrics,
    /// because JMX already has them.
    private static final class PluginBeans extends JmxReporter {
        @Override
        public void metricChange(KafkaMetric metric) {
            if (!metric.config().equals(KafkaRegistries.EXPOSED)) {
                super.metricChange(metric);
            }
        }
    }

    /// The registry of the plug-ins' metrics. If there are reporters, it holds the node's metrics
    /// too.
    Metrics metrics() {
        return metrics;
    }

    /// Lets a plug-in register its metrics, if it is `Monitorable`.
    ///
    /// @param role `broker` or `controller`; null if the metrics have no such tag
    /// @return a task that removes the metrics
    Runnable register(PluginClass pluginClass, Object object, @Nullable String role) {
        if (!(object instanceof Monitorable monitorable)) {
            return () -> {};
        }
        Map<String, String> tags = new LinkedHashMap<>();
        tags.put("config", pluginClass.setting());
        tags.put("class", object.getClass().getSimpleName());
        if (role != null) {
            tags.put("role", role);
        }
        var own = new PluginMetricsImpl(metrics, tags);
        monitorable.withPluginMetrics(own);
        return () -> {
            try {
                own.close();
            } catch (IOException e) {
                log.warn("Failed to remove the metrics of {}: {}", pluginClass, e.toString());
            }
        };
    }

    @Override
    public void close() {
        metrics.close();
    }
}
