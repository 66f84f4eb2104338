package dev.odradek.base.measure;

import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// Provides all metrics of one kind, such as the size of each partition's log. The metrics are
/// created on demand from existing state, and all have the same attributes.
///
/// Thread-safe.
@FunctionalInterface
public interface MetricSource {
    /// Receives the metrics one at a time.
    interface Visitor {
        /// @param values the values of the name's keys, in order
        void metric(Metric metric, String... values);
    }

    /// Passes all current metrics to `visitor`.
    void forEach(Visitor visitor);

    /// Returns the current number of metrics. Override this if there may be thousands.
    default int count() {
        var count = new AtomicInteger();
        forEach((_, _) -> count.incrementAndGet());
        return count.get();
    }

    /// Returns the metric with these key values, or null if it does not exist. Override this if
    /// there may be many metrics, because JMX clients look them up one by one.
    default @Nullable Metric find(List<String> values) {
        var found = new AtomicReference<@Nullable Metric>();
        forEach((metric, each) -> {
            if (List.of(each).equals(values)) {
                found.set(metric);
            }
        });
        return found.get();
    }
}
