package dev.odradek.broker.plugin.kafka;

import dev.odradek.base.task.WorkerPool;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.setting.InvalidSettingException;
import dev.odradek.broker.config.table.MetricSettings;
import dev.odradek.broker.plugin.PluginClass;
import dev.odradek.broker.plugin.ReportedNode;
import dev.odradek.broker.plugin.ReporterPlugins;
import dev.odradek.broker.telemetry.ReceiverPlugins;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import kafka.metrics.KafkaMetricsReporter;
import kafka.metrics.KafkaMetricsReporterMBean;
import kafka.utils.VerifiableProperties;
import org.apache.kafka.common.metrics.KafkaMetricsContext;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.metrics.MetricsContext;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs the plug-ins of `metric.reporters` and `kafka.metrics.reporters`.
///
/// After startup, the plug-ins are called on a dedicated worker thread, so they may block.
final class KafkaReporters implements ReporterPlugins, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(KafkaReporters.class);
    private static final String CONTEXT_PREFIX = "metrics.context.";

    /// The delay between scans for new metrics, as a multiple of the last scan's duration. The
    /// result is clamped between [#DELAY_MS_MIN] and [#DELAY_MS_MAX].
    private static final int DELAY_FACTOR = 50;

    private static final long DELAY_MS_MIN = 1_000;
    private static final long DELAY_MS_MAX = 60_000;

    private final ReportedNode node;
    private final Metrics registry;
    private final KafkaRegistries registries;
    private final WorkerPool worker;

    /// The reporters by class name. Once the node is running, only the worker thread modifies this
    /// map.
    private final Map<String, Reporter> reporters = new LinkedHashMap<>();

    private boolean isStarted;
    private volatile @Nullable BrokerConfig latest;
    private volatile @Nullable KafkaReceivers receivers;

    /// @param registry the registry that holds the plug-ins' own metrics; closed by its owner
    KafkaReporters(ReportedNode node, Metrics registry) {
        this.node = node;
        this.registry = registry;
        this.registries = new KafkaRegistries(node.metrics(), registry);
        this.worker = node.tasks().pool("metric-reporters", 1);
    }

    @Override
    public void start(BrokerConfig config) {
        exposeMetrics();
        PluginClass.all(MetricSettings.KAFKA_METRICS_REPORTERS, config)
                .forEach(pluginClass -> startLegacy(pluginClass, config));
        PluginClass.reporters(config).forEach(pluginClass -> add(pluginClass, config));
    }

    /// Exposes the current metrics, and starts the periodic scan for added and removed ones.
    private void exposeMetrics() {
        isStarted = true;
        registries.refresh();
        refreshIn(DELAY_MS_MIN);
    }

    private void refreshIn(long delayMs) {
        var _ = node.timer().schedule(delayMs, () -> worker.execute(this::refresh));
    }

    private void refresh() {
        long fromNanos = node.clock().nanoTime();
        try {
            registries.refresh();
        } finally {
            long tookMs = TimeUnit.NANOSECONDS.toMillis(node.clock().nanoTime() - fromNanos);
            refreshIn(Math.clamp(DELAY_FACTOR * tookMs, DELAY_MS_MIN, DELAY_MS_MAX));
        }
    }

    /// Starts a legacy reporter, which reads the Yammer registry itself. Source: Kafka 4.3.1
    /// KafkaMetricsReporter.
    private static void startLegacy(PluginClass pluginClass, BrokerConfig config) {
        var settings = new Properties();
        settings.put(
                MetricSettings.KAFKA_METRICS_POLLING_INTERVAL_SECS.name(),
                config.get(MetricSettings.KAFKA_METRICS_POLLING_INTERVAL_SECS).toString());
        settings.putAll(config.effective());
        Plugin<KafkaMetricsReporter> plugin =
                Plugin.create(pluginClass, KafkaMetricsReporter.class, config.effective());
        try {
            var _ =
                    plugin.call(reporter -> {
                        reporter.init(new VerifiableProperties(settings));
                        return reporter instanceof KafkaMetricsReporterMBean bean
                                && Utils.registerMBean(reporter, bean.getMBeanName());
                    });
        } catch (RuntimeException | LinkageError e) {
            throw plugin.invalid("its init() failed: " + Plugin.describe(e));
        }
    }

    private void add(PluginClass pluginClass, BrokerConfig config) {
        var reporter =
                new Reporter(pluginClass, config.effective(), context(config), node.clusterId());
        registry.addReporter(reporter);
        reporters.put(pluginClass.name(), reporter);
        receivers = KafkaReceivers.of(reporters.values(), config);
    }

    private MetricsContext context(BrokerConfig config) {
        Map<String, Object> labels = new HashMap<>();
        labels.put("kafka.cluster.id", node.clusterId());
        labels.put("kafka.node.id", Integer.toString(config.nodeId()));
        config.fileValues()
                .forEach((name, value) -> {
                    if (name.startsWith(CONTEXT_PREFIX)) {
                        labels.put(name.substring(CONTEXT_PREFIX.length()), value);
                    }
                });
        return new KafkaMetricsContext("kafka.server", labels);
    }

    @Override
    public void reconfigure(BrokerConfig changed) {
        latest = changed;
        worker.execute(this::applyLatestConfig);
    }

    private void applyLatestConfig() {
        BrokerConfig config = latest;
        if (config == null) {
            return;
        }
        if (!isStarted) {
            exposeMetrics();
        }
        List<PluginClass> configured = PluginClass.reporters(config);
        List<String> names = configured.stream().map(PluginClass::name).toList();
        for (String name : List.copyOf(reporters.keySet())) {
            if (!names.contains(name)) {
                registry.removeReporter(reporters.remove(name));
            }
        }
        reporters.values().forEach(each -> each.plugin().reconfigure(config.effective()));
        for (PluginClass each : configured) {
            if (!reporters.containsKey(each.name())) {
                addDynamically(each, config);
            }
        }
        receivers = KafkaReceivers.of(reporters.values(), config);
    }

    private void addDynamically(PluginClass pluginClass, BrokerConfig config) {
        try {
            add(pluginClass, config);
        } catch (InvalidSettingException e) {
            log.error(
                    "Failed to start a dynamically added metrics reporter, which will receive"
                            + " no metrics: {}",
                    e.line());
        }
    }

    @Override
    public @Nullable ReceiverPlugins receivers() {
        return receivers;
    }

    /// Returns within a bounded time, even if a plug-in blocks.
    @Override
    public void close() {
        worker.execute(() -> {
            registries.clear();
            reporters.values().forEach(registry::removeReporter);
        });
        worker.close(WorkerPool.CLOSE_TIMEOUT_MS);
        reporters.values().forEach(Reporter::abandon);
    }
}
