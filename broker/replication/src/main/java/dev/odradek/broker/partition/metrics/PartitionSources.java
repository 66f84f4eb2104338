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

/// The gauges of something that this broker has of many partitions, such as their logs. JMX reads
/// them one by one, a scrape as a [PartitionTable].
///
/// Threads: one makes the sources, any reads them.
public final class PartitionSources<T> {
    private final Supplier<? extends Collection<? extends T>> all;
    private final Function<TopicPartition, @Nullable T> get;
    private final Function<T, TopicPartition> id;
    private final List<ToLongFunction<T>> columns = new CopyOnWriteArrayList<>();

    /// @param all those that there are now
    /// @param get finds one of them; null when there is none
    /// @param id of one of them
    public PartitionSources(
            Supplier<? extends Collection<? extends T>> all,
            Function<TopicPartition, @Nullable T> get,
            Function<T, TopicPartition> id) {
        this.all = all;
        this.get = get;
        this.id = id;
    }

    /// Adds a gauge to each partition.
    ///
    /// @param value an Integer or a Long, as Kafka's MBean has it; it neither waits nor fails
    public Source source(Function<T, Number> value) {
        columns.add(each -> value.apply(each).longValue());
        return new Source(value, columns.size() - 1);
    }

    /// What all sources tell now.
    public PartitionTable table() {
        return new PartitionTable(all.get(), id, List.copyOf(columns));
    }

    /// @return null when there is no such partition: whoever asks by JMX may write anything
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

        public PartitionSources<T> among() {
            return PartitionSources.this;
        }

        /// Where [#table] has its values.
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
