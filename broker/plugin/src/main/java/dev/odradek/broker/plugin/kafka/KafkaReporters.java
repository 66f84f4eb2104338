package dev.odradek.broker.plugin.kafka;

import dev.odradek.base.task.WorkerPool;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.setting.InvalidSettingException;
import dev.odradek.broker.config.table.MetricSettings;
import dev.odradek.broker.plugin.PluggedReporters;
import dev.odradek.broker.plugin.PluginClass;
import dev.odradek.broker.plugin.ReportedNode;
import dev.odradek.broker.telemetry.PluggedReceivers;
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
/// Threads: a dedicated worker, so that a plug-in may block.
final class KafkaReporters implements PluggedReporters, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(KafkaReporters.class);
    private static final String CONTEXT_PREFIX = "metrics.context.";

    /// The delay after a scan for new metrics is this multiple of the scan's duration, within
    /// bounds.
    private static final int PAUSE_FACTOR = 50;

    private static final long PAUSE_MS_MIN = 1_000;
    private static final long PAUSE_MS_MAX = 60_000;

    private final ReportedNode node;
    private final Metrics registry;
    private final KafkaRegistries registries;
    private final WorkerPool worker;

    /// By class name. Owned by the worker once the node is running.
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
        show();
        PluginClass.all(MetricSettings.KAFKA_METRICS_REPORTERS, config)
                .forEach(named -> startOlder(named, config));
        PluginClass.reporters(config).forEach(named -> add(named, config));
    }

    /// Exposes the current metrics, and starts the periodic scan for added and removed ones.
    private void show() {
        isStarted = true;
        registries.refresh();
        refreshIn(PAUSE_MS_MIN);
    }

    private void refreshIn(long pauseMs) {
        var _ = node.timer().schedule(pauseMs, () -> worker.execute(this::refresh));
    }

    private void refresh() {
        long fromNanos = node.clock().nanoTime();
        try {
            registries.refresh();
        } finally {
            long tookMs = TimeUnit.NANOSECONDS.toMillis(node.clock().nanoTime() - fromNanos);
            refreshIn(Math.clamp(PAUSE_FACTOR * tookMs, PAUSE_MS_MIN, PAUSE_MS_MAX));
        }
    }

    /// Starts a legacy reporter, which reads the Yammer registry itself. Source: Kafka 4.3.1
    /// KafkaMetricsReporter.
    private static void startOlder(PluginClass named, BrokerConfig config) {
        var settings = new Properties();
        settings.put(
                MetricSettings.KAFKA_METRICS_POLLING_INTERVAL_SECS.name(),
                config.get(MetricSettings.KAFKA_METRICS_POLLING_INTERVAL_SECS).toString());
        settings.putAll(config.effective());
        Plugin<KafkaMetricsReporter> plugin =
                Plugin.make(named, KafkaMetricsReporter.class, config.effective());
        try {
            var _ =
                    plugin.ask(reporter -> {
                        reporter.init(new VerifiableProperties(settings));
                        return reporter instanceof KafkaMetricsReporterMBean bean
                                && Utils.registerMBean(reporter, bean.getMBeanName());
                    });
        } catch (RuntimeException | LinkageError e) {
            throw plugin.refusal("its init() failed: " + Plugin.line(e));
        }
    }

    private void add(PluginClass named, BrokerConfig config) {
        var reporter = new Reporter(named, config.effective(), context(config), node.clusterId());
        registry.addReporter(reporter);
        reporters.put(named.name(), reporter);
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
    public void settings(BrokerConfig changed) {
        latest = changed;
        worker.execute(this::follow);
    }

    private void follow() {
        BrokerConfig config = latest;
        if (config == null) {
            return;
        }
        if (!isStarted) {
            show();
        }
        List<PluginClass> wanted = PluginClass.reporters(config);
        List<String> names = wanted.stream().map(PluginClass::name).toList();
        for (String gone : List.copyOf(reporters.keySet())) {
            if (!names.contains(gone)) {
                registry.removeReporter(reporters.remove(gone));
            }
        }
        reporters.values().forEach(each -> each.plugin().reconfigure(config.effective()));
        for (PluginClass each : wanted) {
            if (!reporters.containsKey(each.name())) {
                addLate(each, config);
            }
        }
        receivers = KafkaReceivers.of(reporters.values(), config);
    }

    private void addLate(PluginClass named, BrokerConfig config) {
        try {
            add(named, config);
        } catch (InvalidSettingException e) {
            log.error("Failed to start a dynamically added metrics reporter, which will receive" + " no metrics: {}", e.line());
        }
    }

    @Override
    public @Nullable PluggedReceivers receivers() {
        return receivers;
    }

    /// Returns within a bounded time, even if a plug-in blocks.
    @Override
    public void close() {
        worker.execute(() -> {
            registries.clear();
            reporters.values().forEach(registry::removeReporter);
        });
        worker.close(WorkerPool.OTHERS_MS_MAX);
        reporters.values().forEach(Reporter::leave);
    }
}
