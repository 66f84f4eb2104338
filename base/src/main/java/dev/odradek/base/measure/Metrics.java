package dev.odradek.base.measure;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.management.ObjectName;
import org.jspecify.annotations.Nullable;

/// The registry of a node's metrics, under Kafka's MBean names and, for additional metrics, under
/// `odradek.`. JMX and the HTTP endpoint read from it.
///
/// Thread-safe.
public final class Metrics {
    /// Maps a metric name without its keys to the registered names with keys.
    private final Map<MetricName, List<MetricName>> kinds = new ConcurrentHashMap<>();

    private final Map<MetricName, List<MetricSource>> sources = new ConcurrentSkipListMap<>();

    /// Registers the metrics once. Null after it has run.
    private @Nullable Consumer<Metrics> initializer;

    public Metrics() {
        this(_ -> {});
    }

    /// @param initializer registers the metrics on the first read, which keeps that work out of
    ///   startup
    public Metrics(Consumer<Metrics> initializer) {
        this.initializer = initializer;
    }

    private synchronized void ensureInitialized() {
        Consumer<Metrics> waiting = initializer;
        initializer = null;
        if (waiting != null) {
            waiting.accept(this);
        }
    }

    /// @param name the MBean name, such as
    ///   `kafka.log:type=LogManager,name=OfflineLogDirectoryCount`
    /// @param value called by any thread, at any time
    public void gauge(String name, Supplier<?> value) {
        add(name, new Metric.Gauge(value));
    }

    /// @param name the MBean name, with a value for each key
    public void add(String name, Metric metric) {
        MetricName.Parsed parsed = MetricName.parse(name);
        String[] values = parsed.values().toArray(new String[0]);
        sourcesOf(parsed.name()).add(visitor -> visitor.metric(metric, values));
    }

    /// @param names the MBean name pattern, with `*` as the value of each key, such as
    ///   `kafka.log:type=Log,name=Size,topic=*,partition=*`
    public void addAll(String names, MetricSource source) {
        sourcesOf(MetricName.parse(names).name()).add(source);
    }

    private synchronized List<MetricSource> sourcesOf(MetricName name) {
        List<MetricSource> known = sources.get(name);
        if (known != null) {
            return known;
        }
        var own = new CopyOnWriteArrayList<MetricSource>();
        kinds.computeIfAbsent(name.withoutKeys(), _ -> new CopyOnWriteArrayList<>()).add(name);
        sources.put(name, own);
        return own;
    }

    /// Visits each kind of metric with its sources, in name order.
    public void forEach(BiConsumer<MetricName, List<MetricSource>> visitor) {
        ensureInitialized();
        sources.forEach(visitor);
    }

    /// Returns the current number of metrics.
    public long count() {
        ensureInitialized();
        return sources.values().stream().flatMap(List::stream).mapToLong(MetricSource::count).sum();
    }

    /// @param bean an MBean name, with its keys in any order
    /// @return null if there is no such metric
    public @Nullable Metric find(ObjectName bean) {
        ensureInitialized();
        String type = bean.getKeyProperty("type");
        String name = bean.getKeyProperty("name");
        var kind =
                new MetricName(
                        bean.getDomain(),
                        type == null ? "" : type,
                        name == null ? "" : name,
                        List.of());
        int keys = bean.getKeyPropertyList().size() - (name == null ? 1 : 2);
        return kinds.getOrDefault(kind, List.of()).stream()
                .filter(each -> each.keys().size() == keys)
                .filter(each ->
                        each.keys().stream().allMatch(key -> bean.getKeyProperty(key) != null))
                .map(each -> find(each, each.keys().stream().map(key -> value(bean, key)).toList()))
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    private static String value(ObjectName bean, String key) {
        String written = bean.getKeyProperty(key);
        return written.startsWith("\"") ? ObjectName.unquote(written) : written;
    }

    private @Nullable Metric find(MetricName name, List<String> values) {
        for (MetricSource source : sources.getOrDefault(name, List.of())) {
            Metric found = source.find(values);
            if (found != null) {
                return found;
            }
        }
        return null;
    }
}
