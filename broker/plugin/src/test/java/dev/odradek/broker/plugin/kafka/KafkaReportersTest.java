package dev.odradek.broker.plugin.kafka;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.yammer.metrics.core.Gauge;
import com.yammer.metrics.core.Histogram;
import com.yammer.metrics.core.Meter;
import com.yammer.metrics.core.Metric;
import com.yammer.metrics.core.Timer;
import dev.odradek.base.measure.Metrics;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.task.Tasks;
import dev.odradek.base.task.WorkerPool;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.file.QuickStart;
import dev.odradek.broker.config.setting.InvalidSettingException;
import dev.odradek.broker.plugin.PluginClass;
import dev.odradek.broker.plugin.ReportedNode;
import dev.odradek.broker.plugin.ReporterPlugins;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import javax.management.ObjectName;
import kafka.metrics.KafkaMetricsReporter;
import kafka.utils.VerifiableProperties;
import org.apache.kafka.common.metrics.KafkaMetric;
import org.apache.kafka.common.metrics.MetricsReporter;
import org.apache.kafka.server.metrics.KafkaYammerMetrics;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class KafkaReportersTest {
    private static final String REPORTERS = "metric.reporters";
    private static final String OLDER = "kafka.metrics.reporters";

    /// The metrics that each reporter has been given, by metric name and tags.
    private static final Map<String, Map<String, KafkaMetric>> KNOWN = new HashMap<>();

    private static final List<String> EVENTS = new ArrayList<>();

    private final SimClock clock = new SimClock();
    private final SimTasks tasks = new SimTasks(clock, new Random(1));
    private final KafkaAdapters adapters = new KafkaAdapters();
    private final Metrics metrics = new Metrics();
    private final ReporterPlugins reporters =
            adapters.reporters(
                    new ReportedNode("c1", metrics, clock, tasks.queue("timer", 10), tasks));

    /// The topics for which the node has metrics.
    private final Set<String> topics = new TreeSet<>(Set.of("a"));

    /// A reporter that tracks the current set of metrics.
    public static class RecordingReporter implements MetricsReporter {
        private final Map<String, KafkaMetric> known = new TreeMap<>();

        @Override
        public void configure(Map<String, ?> configs) {
            KNOWN.put(getClass().getSimpleName(), known);
        }

        @Override
        public void init(List<KafkaMetric> metrics) {
            metrics.forEach(this::metricChange);
            EVENTS.add(getClass().getSimpleName() + " started");
        }

        private static String name(KafkaMetric metric) {
            var name = metric.metricName();
            return name.group() + name.tags() + " " + name.name();
        }

        @Override
        public void metricChange(KafkaMetric metric) {
            known.put(name(metric), metric);
        }

        @Override
        public void metricRemoval(KafkaMetric metric) {
            known.remove(name(metric));
        }

        @Override
        public Set<String> reconfigurableConfigs() {
            return Set.of("my.words");
        }

        @Override
        public void reconfigure(Map<String, ?> configs) {
            EVENTS.add(
                    getClass().getSimpleName() + " reconfigured with " + configs.get("my.words"));
        }

        @Override
        public void close() {
            EVENTS.add(getClass().getSimpleName() + " closed");
        }
    }

    public static class Another extends RecordingReporter {}

    public static class FailingReporter extends RecordingReporter {
        @Override
        public void metricChange(KafkaMetric metric) {
            if (metric.metricName().tags().containsValue("b")) {
                throw new IllegalStateException("injected failure for topic b");
            }
        }
    }

    /// A reporter with the older `kafka.metrics.reporters` interface.
    public static class Older implements KafkaMetricsReporter {
        @Override
        public void init(VerifiableProperties settings) {
            EVENTS.add(
                    "Older polls every "
                            + settings.getProperty("kafka.metrics.polling.interval.secs")
                            + " s");
        }
    }

    @AfterEach
    void close() {
        adapters.close();
        KNOWN.clear();
        EVENTS.clear();
    }

    private static BrokerConfig config(String... settings) {
        Map<String, String> all = new HashMap<>(QuickStart.properties(Path.of("data"), List.of()));
        for (int i = 0; i < settings.length; i += 2) {
            all.put(settings[i], settings[i + 1]);
        }
        return BrokerConfig.of(all);
    }

    private static BrokerConfig reporters(Class<?>... named) {
        return config(
                REPORTERS, String.join(",", List.of(named).stream().map(Class::getName).toList()));
    }

    private void addTopics() {
        metrics.addAll(
                "kafka.server:type=test-metrics,topic=*",
                visitor ->
                        topics.forEach(topic ->
                                visitor.metric(
                                        new dev.odradek.base.measure.Metric.Group(
                                                Map.of("name-length", topic::length)),
                                        topic)));
        metrics.addAll(
                "kafka.test:type=Topic,name=NameLength,topic=*",
                visitor ->
                        topics.forEach(topic ->
                                visitor.metric(
                                        new dev.odradek.base.measure.Metric.Gauge(topic::length),
                                        topic)));
    }

    private static Map<String, KafkaMetric> metricsOf(Class<?> reporter) {
        return KNOWN.getOrDefault(reporter.getSimpleName(), Map.of());
    }

    private static Set<String> known(Class<?> reporter) {
        Set<String> names = new TreeSet<>(metricsOf(reporter).keySet());
        names.removeIf(name -> name.startsWith("kafka-metrics-count"));
        return names;
    }

    @Test
    void reportsAddedAndRemovedMetricsWithLiveValues() {
        var value = new AtomicInteger(1);
        Map<String, Supplier<?>> values = Map.of("some-value", value::get);
        metrics.add(
                "kafka.server:type=test-metrics",
                new dev.odradek.base.measure.Metric.Group(values));
        addTopics();
        reporters.start(reporters(RecordingReporter.class));
        assertThat(known(RecordingReporter.class))
                .containsExactly("test-metrics{topic=a} name-length", "test-metrics{} some-value");

        value.set(2);
        topics.remove("a");
        topics.add("b");
        tasks.runForMs(5_000);

        assertThat(known(RecordingReporter.class))
                .containsExactly("test-metrics{topic=b} name-length", "test-metrics{} some-value");
        assertThat(metricsOf(RecordingReporter.class).get("test-metrics{} some-value"))
                .extracting(KafkaMetric::metricValue)
                .isEqualTo(2);
    }

    @Test
    void yammerRegistryContainsYammerStyleMetrics() throws Exception {
        var meter = new dev.odradek.base.measure.Meter("bytes", clock);
        var histogram = new dev.odradek.base.measure.Histogram(clock, 1);
        var timer = new dev.odradek.base.measure.Timer(clock);
        metrics.add("kafka.test:type=Kinds,name=Meter", meter);
        metrics.add("kafka.test:type=Kinds,name=Histogram", histogram);
        metrics.add("kafka.test:type=Kinds,name=Timer", timer);
        addTopics();
        reporters.start(config(OLDER, Older.class.getName()));
        assertThat(EVENTS).containsExactly("Older polls every 10 s");

        meter.mark(7);
        histogram.record(5);
        histogram.record(15);
        timer.record(TimeUnit.MILLISECONDS.toNanos(8));

        assertThat(((Meter) requireNonNull(registered("Kinds", "Meter", ""))).count()).isEqualTo(7);
        var spread = (Histogram) requireNonNull(registered("Kinds", "Histogram", ""));
        assertThat(spread.sum()).isEqualTo(20);
        assertThat(spread.getSnapshot().getMedian()).isEqualTo(5);
        var times = (Timer) requireNonNull(registered("Kinds", "Timer", ""));
        assertThat(times.count()).isEqualTo(1);
        assertThat(times.getSnapshot().get99thPercentile()).isBetween(7.7, 8.3);
        assertThat(
                        ((Gauge<?>) requireNonNull(registered("Topic", "NameLength", "topic=a")))
                                .value())
                .isEqualTo(1);
        // JMX already exposes these metrics, so no duplicate MBeans are registered.
        assertThat(
                        ManagementFactory.getPlatformMBeanServer()
                                .queryNames(new ObjectName("kafka.test:*"), null))
                .isEmpty();

        topics.clear();
        tasks.runForMs(5_000);
        assertThat(registered("Topic", "NameLength", "topic=a")).isNull();
        adapters.close();
        assertThat(registered("Kinds", "Meter", "")).isNull();
    }

    private static @Nullable Metric registered(String type, String name, String tag) {
        String bean =
                "kafka.test:type=" + type + ",name=" + name + (tag.isEmpty() ? "" : "," + tag);
        return KafkaYammerMetrics.defaultRegistry().allMetrics().entrySet().stream()
                .filter(each -> each.getKey().getMBeanName().equals(bean))
                .findFirst()
                .map(Map.Entry::getValue)
                .orElse(null);
    }

    @Test
    void yammerReporterReceivesPollingInterval() {
        reporters.start(
                config(OLDER, Older.class.getName(), "kafka.metrics.polling.interval.secs", "3"));

        assertThat(EVENTS).containsExactly("Older polls every 3 s");
    }

    @Test
    void failingReporterDoesNotAffectOthers() {
        addTopics();
        reporters.start(reporters(FailingReporter.class, RecordingReporter.class));

        topics.add("b");
        topics.add("c");
        tasks.runForMs(5_000);

        assertThat(known(RecordingReporter.class)).hasSize(3);
    }

    @Test
    void shutdownDoesNotWaitForHungReporter() {
        var busy = new AtomicBoolean();
        var worker =
                new WorkerPool() {
                    @Override
                    public String name() {
                        return "busy";
                    }

                    @Override
                    public void execute(Runnable task) {
                        if (!busy.get()) {
                            task.run();
                        }
                    }

                    @Override
                    public void close() {}
                };
        var busyTasks =
                new Tasks() {
                    @Override
                    public TaskQueue queue(String name, int capacity) {
                        return tasks.queue(name, capacity);
                    }

                    @Override
                    public WorkerPool pool(String name, int threads) {
                        return worker;
                    }
                };
        var busyAdapters = new KafkaAdapters();
        busyAdapters
                .reporters(
                        new ReportedNode("c1", metrics, clock, tasks.queue("other", 10), busyTasks))
                .start(reporters(RecordingReporter.class));

        busy.set(true);
        busyAdapters.close();

        assertThat(EVENTS).containsExactly("RecordingReporter started");
    }

    @Test
    void closesEachReporterOnceOnShutdown() {
        addTopics();
        reporters.start(reporters(RecordingReporter.class));

        adapters.close();

        assertThat(EVENTS).containsExactly("RecordingReporter started", "RecordingReporter closed");
        assertThat(known(RecordingReporter.class)).isEmpty();
    }

    @Test
    void addsReconfiguresAndRemovesReportersDynamically() {
        reporters.reconfigure(reporters(RecordingReporter.class));
        tasks.runForMs(1);
        assertThat(EVENTS).containsExactly("RecordingReporter started");

        EVENTS.clear();
        addTopics();
        reporters.reconfigure(
                config(
                        REPORTERS,
                        RecordingReporter.class.getName()
                                + ",org.example.Missing,"
                                + Another.class.getName(),
                        "my.words",
                        "hello"));
        tasks.runForMs(2_000);
        assertThat(EVENTS)
                .containsExactly("RecordingReporter reconfigured with hello", "Another started");
        assertThat(known(Another.class)).isEqualTo(known(RecordingReporter.class)).hasSize(1);

        EVENTS.clear();
        reporters.reconfigure(reporters(Another.class));
        tasks.runForMs(1);
        assertThat(EVENTS).contains("RecordingReporter closed").doesNotContain("Another closed");
    }

    @Test
    void refusesToStartIfClassIsNotAReporter() {
        assertThatThrownBy(() -> reporters.start(reporters(Older.class)))
                .isInstanceOf(InvalidSettingException.class)
                .hasMessageContaining(REPORTERS)
                .hasMessageContaining("must implement " + MetricsReporter.class.getName());
        assertThatThrownBy(() -> reporters.start(config(OLDER, RecordingReporter.class.getName())))
                .isInstanceOf(InvalidSettingException.class)
                .hasMessageContaining(OLDER)
                .hasMessageContaining("must implement " + KafkaMetricsReporter.class.getName());
    }

    @Test
    void validatesReporterClassBeforeDynamicUpdate() {
        adapters.checkReporter(new PluginClass(REPORTERS, RecordingReporter.class.getName()));
        assertThatThrownBy(() ->
                        adapters.checkReporter(new PluginClass(REPORTERS, "org.example.Missing")))
                .isInstanceOf(InvalidSettingException.class)
                .hasMessageContaining("the class was not found");
        assertThat(EVENTS).isEmpty();
    }
}
