package dev.odradek.broker.partition.metrics;

import dev.odradek.base.measure.Metric;
import dev.odradek.base.measure.MetricSource;
import dev.odradek.wire.TopicPartition;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/// Per-partition gauges over a collection of objects, such as logs. JMX reads the gauges one at a
/// time; a scrape reads them all at once as a [PartitionValues].
///
/// Only one thread may add sources, but any thread may read them.
public final class PartitionSources<T> {
    private final Supplier<? extends Collection<? extends T>> all;
    private final Function<TopicPartition, @Nullable T> get;
    private final Function<T, TopicPartition> id;
    private final List<ToLongFunction<T>> columns = new CopyOnWriteArrayList<>();

    /// @param all supplies the current objects
    /// @param get looks up the object of a partition, or returns null
    /// @param id returns the partition of an object
    public PartitionSources(
            Supplier<? extends Collection<? extends T>> all,
            Function<TopicPartition, @Nullable T> get,
            Function<T, TopicPartition> id) {
        this.all = all;
        this.get = get;
        this.id = id;
    }

    /// Adds a per-partition gauge.
    ///
    /// @param value returns an Integer or a Long, matching Kafka's MBean; must not block or throw
    public Source source(Function<T, Number> value) {
        columns.add(each -> value.apply(each).longValue());
        return new Source(value, columns.size() - 1);
    }

    /// Returns the current values of all sources.
    public PartitionValues table() {
        return new PartitionValues(all.get(), id, List.copyOf(columns));
    }

    /// @return null if the arguments are not a valid topic and partition; JMX clients may pass
    ///   anything
    public static @Nullable TopicPartition partition(String topic, String index) {
        try {
            return new TopicPartition(topic, Integer.parseInt(index));
        } catch (IllegalArgumentException _) {
            return null;
        }
    }

    /// One gauge for each partition. Its keys are `topic` and `partition`.
    public final class Source implements MetricSource {
        private final Function<T, Number> value;
        private final int column;

        private Source(Function<T, Number> value, int column) {
            this.value = value;
            this.column = column;
        }

        public PartitionSources<T> owner() {
            return PartitionSources.this;
        }

        /// The column of this source in [#table].
        public int column() {
            return column;
        }

        @Override
        public void forEach(Visitor visitor) {
            for (T each : all.get()) {
                TopicPartition partition = id.apply(each);
                visitor.metric(
                        gauge(each), partition.topic(), Integer.toString(partition.partition()));
            }
        }

        @Override
        public int count() {
            return all.get().size();
        }

        @Override
        public @Nullable Metric find(List<String> values) {
            TopicPartition partition = partition(values.get(0), values.get(1));
            T found = partition == null ? null : get.apply(partition);
            return found == null ? null : gauge(found);
        }

        private Metric gauge(T of) {
            return new Metric.Gauge(() -> value.apply(of));
        }
    }
}
