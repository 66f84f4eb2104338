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

/// All metrics of a node by the names of Kafka's MBeans, and our own under `odradek.`. JMX and the
/// HTTP endpoint read them here.
///
/// Threads: any.
public final class Metrics {
    /// For each name without its keys, the names.
    private final Map<MetricName, List<MetricName>> kinds = new ConcurrentHashMap<>();

    private final Map<MetricName, List<MetricSource>> sources = new ConcurrentSkipListMap<>();

    /// Adds the metrics, once; null when that is done.
    private @Nullable Consumer<Metrics> filler;

    public Metrics() {
        this(_ -> {});
    }

    /// @param filler adds the metrics when somebody reads them for the first time, so that a start
    ///   does without them
    public Metrics(Consumer<Metrics> filler) {
        this.filler = filler;
    }

    private synchronized void fill() {
        Consumer<Metrics> waiting = filler;
        filler = null;
        if (waiting != null) {
            waiting.accept(this);
        }
    }

    /// @param name that of the MBean, such as
    ///   `kafka.log:type=LogManager,name=OfflineLogDirectoryCount`
    /// @param value asked by any thread, at any time
    public void gauge(String name, Supplier<?> value) {
        add(name, new Metric.Gauge(value));
    }

    /// @param name that of the MBean, with a value for each key
    public void add(String name, Metric metric) {
        MetricName.Parsed parsed = MetricName.parse(name);
        String[] values = parsed.values().toArray(new String[0]);
        sourcesOf(parsed.name()).add(visitor -> visitor.metric(metric, values));
    }

    /// @param names those of the MBeans, with `*` for the value of each key, such as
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

    /// Shows all kinds of metrics, in the order of their names, with those who have them.
    public void forEach(BiConsumer<MetricName, List<MetricSource>> visitor) {
        fill();
        sources.forEach(visitor);
    }

    /// How many there are now.
    public long count() {
        fill();
        return sources.values().stream().flatMap(List::stream).mapToLong(MetricSource::count).sum();
    }

    /// @param bean the name of an MBean, with its keys in any order
    /// @return null when there is no such metric
    public @Nullable Metric find(ObjectName bean) {
        fill();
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
