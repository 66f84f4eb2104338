package dev.odradek.broker.partition.metrics;

import dev.odradek.base.measure.Metric;
import dev.odradek.base.measure.MetricSource;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Exposes log metrics for future replicas, which are being moved to another log directory. Adds
/// `is-future` as the last key.
record FutureSource(MetricSource copies) implements MetricSource {
    private static final String YES = "true";

    @Override
    public void forEach(Visitor visitor) {
        copies.forEach((metric, values) -> visitor.metric(metric, values[0], values[1], YES));
    }

    @Override
    public int count() {
        return copies.count();
    }

    @Override
    public @Nullable Metric find(List<String> values) {
        return values.getLast().equals(YES) ? copies.find(values) : null;
    }
}
