package dev.odradek.broker.metrics;

import dev.odradek.base.measure.Metric;
import dev.odradek.wire.TopicPartition;
import java.util.Collection;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// One gauge for each partition of which this broker has something. Its keys end with `topic` and
/// `partition`.
///
/// @param all those that there are now
/// @param get finds one of them; null when there is none
/// @param id of one of them
/// @param value of one of them
record PartitionSource<T>(
        Supplier<? extends Collection<? extends T>> all,
        Function<TopicPartition, @Nullable T> get,
        Function<T, TopicPartition> id,
        Function<T, Object> value)
        implements MetricSource {

    @Override
    public void forEach(Visitor visitor) {
        for (T each : all.get()) {
            TopicPartition partition = id.apply(each);
            visitor.metric(gauge(each), partition.topic(), Integer.toString(partition.partition()));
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

    /// @return null when there is no such partition: whoever asks by JMX may write anything
    static @Nullable TopicPartition partition(String topic, String index) {
        try {
            return new TopicPartition(topic, Integer.parseInt(index));
        } catch (IllegalArgumentException _) {
            return null;
        }
    }
}
