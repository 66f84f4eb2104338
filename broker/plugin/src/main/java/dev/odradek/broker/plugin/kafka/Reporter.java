package dev.odradek.broker.plugin.kafka;

import dev.odradek.broker.plugin.PluginClass;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.kafka.common.ClusterResource;
import org.apache.kafka.common.ClusterResourceListener;
import org.apache.kafka.common.metrics.KafkaMetric;
import org.apache.kafka.common.metrics.MetricsContext;
import org.apache.kafka.common.metrics.MetricsReporter;
import org.apache.kafka.server.telemetry.ClientTelemetry;
import org.apache.kafka.server.telemetry.ClientTelemetryExporter;
import org.apache.kafka.server.telemetry.ClientTelemetryExporterProvider;
import org.apache.kafka.server.telemetry.ClientTelemetryReceiver;
import org.jspecify.annotations.Nullable;

/// Wraps a plug-in of `metric.reporters` for Kafka's registry. Once the plug-in has started, its
/// exceptions are logged on one line and not propagated. Source: Kafka 4.3.1
/// DynamicMetricReporterState.
@SuppressWarnings("removal") // Kafka still supports the deprecated ClientTelemetry interface.
final class Reporter implements MetricsReporter {
    private final Plugin<MetricsReporter> plugin;
    private final MetricsContext context;
    private final String clusterId;
    private @Nullable ClientTelemetryExporter exporter;
    private volatile boolean isAbandoned;

    /// @throws dev.odradek.broker.config.setting.InvalidSettingException if the class cannot be
    ///   used
    Reporter(
            PluginClass pluginClass,
            Map<String, ?> settings,
            MetricsContext context,
            String clusterId) {
        this.plugin = Plugin.create(pluginClass, MetricsReporter.class, settings);
        this.context = context;
        this.clusterId = clusterId;
    }

    Plugin<MetricsReporter> plugin() {
        return plugin;
    }

    /// The exporter that receives client metrics, or null if the plug-in has none.
    @Nullable ClientTelemetryExporter exporter() {
        return exporter;
    }

    /// Starts the plug-in.
    ///
    /// @throws dev.odradek.broker.config.setting.InvalidSettingException if it fails, in which case
    ///   it is closed
    @Override
    public void init(List<KafkaMetric> metrics) {
        try {
            call(reporter -> {
                reporter.contextChange(context);
                reporter.init(metrics);
                exporter = exporterOf(reporter);
                if (reporter instanceof ClusterResourceListener listener) {
                    listener.onUpdate(new ClusterResource(clusterId));
                }
            });
        } catch (RuntimeException | LinkageError e) {
            plugin.close();
            throw plugin.invalid("cannot be started: " + Plugin.describe(e));
        }
    }

    private static @Nullable ClientTelemetryExporter exporterOf(MetricsReporter reporter) {
        if (reporter instanceof ClientTelemetryExporterProvider provider) {
            return provider.clientTelemetryExporter();
        }
        ClientTelemetryReceiver receiver =
                reporter instanceof ClientTelemetry older ? older.clientReceiver() : null;
        return receiver == null
                ? null
                : (context, payload) ->
                        receiver.exportMetrics(context.authorizableRequestContext(), payload);
    }

    @Override
    public void metricChange(KafkaMetric metric) {
        try {
            call(reporter -> reporter.metricChange(metric));
        } catch (RuntimeException | LinkageError e) {
            plugin.logFailure("metricChange()", "it may miss a metric", e);
        }
    }

    @Override
    public void metricRemoval(KafkaMetric metric) {
        try {
            call(reporter -> reporter.metricRemoval(metric));
        } catch (RuntimeException | LinkageError e) {
            plugin.logFailure("metricRemoval()", "it may still report a removed metric", e);
        }
    }

    private void call(Consumer<MetricsReporter> action) {
        var _ =
                plugin.call(reporter -> {
                    action.accept(reporter);
                    return true;
                });
    }

    /// Does nothing, because [Plugin] has already configured the instance.
    @Override
    public void configure(Map<String, ?> settings) {}

    /// Abandons the plug-in during shutdown, so that closing no longer waits for it.
    void abandon() {
        isAbandoned = true;
    }

    @Override
    public void close() {
        if (!isAbandoned) {
            plugin.close();
        }
    }
}
