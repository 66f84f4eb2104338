package dev.odradek.base.measure;

import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A set of metrics whose members change at run time. A metric is created only when it is read.
///
/// @param keys supplies the key values of the current members
/// @param metric creates a member's metric, or returns null if the member has just been removed
public record ChangingMetrics(
        Supplier<List<List<String>>> keys, Function<List<String>, @Nullable Metric> metric)
        implements MetricSource {
    @Override
    public void forEach(Visitor visitor) {
        for (List<String> values : keys.get()) {
            Metric found = metric.apply(values);
            if (found != null) {
                visitor.metric(found, values.toArray(String[]::new));
            }
        }
    }

    @Override
    public int count() {
        return keys.get().size();
    }

    @Override
    public @Nullable Metric find(List<String> values) {
        return keys.get().contains(values) ? metric.apply(values) : null;
    }
}
