package dev.odradek.base.measure;

import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// Has all metrics of one kind, such as the size of each partition's log. They are made when
/// somebody asks, out of state that is there anyway. They all have the same attributes.
///
/// Threads: asked by any.
@FunctionalInterface
public interface MetricSource {
    /// Sees the metrics one after the other.
    interface Visitor {
        /// @param values those of the name's keys, in their order
        void metric(Metric metric, String... values);
    }

    /// Shows `visitor` all that there are now.
    void forEach(Visitor visitor);

    /// How many there are now. To be overridden where there may be thousands.
    default int count() {
        var count = new AtomicInteger();
        forEach((_, _) -> count.incrementAndGet());
        return count.get();
    }

    /// The one with these values of the name's keys; null when there is none. To be overridden
    /// where there may be many: whoever reads by JMX asks for one after the other.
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
