package dev.odradek.base.measure;

import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A fixed set of metrics whose names differ in the value of one key, such as `request`.
///
/// @param metrics the metrics by the value of that key
public record KeyedMetrics(Map<String, Supplier<Metric>> metrics) implements MetricSource {
    @Override
    public void forEach(Visitor visitor) {
        metrics.forEach((name, metric) -> visitor.metric(metric.get(), name));
    }

    @Override
    public int count() {
        return metrics.size();
    }

    @Override
    public @Nullable Metric find(List<String> values) {
        Supplier<Metric> metric = metrics.get(values.getFirst());
        return metric == null ? null : metric.get();
    }
}
