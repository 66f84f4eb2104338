package dev.odradek.broker.net;

import dev.odradek.base.measure.Metric;
import dev.odradek.base.measure.Metrics;
import java.util.List;
import java.util.TreeMap;

/// Reads metrics by the names of their MBeans, as somebody outside does.
final class ReadMetrics {
    private final Metrics metrics = new Metrics();

    Metrics metrics() {
        return metrics;
    }

    /// Those that there are now.
    TreeMap<String, Metric> all() {
        var all = new TreeMap<String, Metric>();
        metrics.forEach((name, sources) ->
                sources.forEach(source ->
                        source.forEach((metric, values) ->
                                all.put(name.beanName(List.of(values)), metric))));
        return all;
    }

    Object read(String bean, String attribute) {
        Metric metric = all().get(bean);
        if (metric == null) {
            throw new AssertionError("no " + bean + " in " + all().keySet());
        }
        return metric.read(attribute);
    }
}
