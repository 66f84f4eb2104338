package dev.odradek.broker.coordinator;

import dev.odradek.broker.partition.OffsetQuery;
import dev.odradek.wire.TopicPartition;
import java.util.Collection;
import java.util.Map;
import java.util.function.Consumer;

/// Where partitions end, wherever they are led.
@FunctionalInterface
public interface EndOffsets {
    /// @param then gets all of them once, by any thread: the offset after the last committed
    ///   record, or why nobody knows it
    void find(
            Collection<TopicPartition> partitions, Consumer<Map<TopicPartition, OffsetQuery>> then);
}
