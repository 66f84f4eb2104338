package dev.odradek.broker.net;

import dev.odradek.base.measure.Metric;
import dev.odradek.base.measure.Metrics;
import java.util.List;
import java.util.TreeMap;

/// Reads metrics by MBean name, as a JMX client does.
final class TestMetrics {
    private final Metrics metrics = new Metrics();

    Metrics metrics() {
        return metrics;
    }

    /// Returns the currently registered metrics by MBean name.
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
            throw new AssertionError("MBean " + bean + " not found in " + all().keySet());
        }
        return metric.read(attribute);
    }
}
