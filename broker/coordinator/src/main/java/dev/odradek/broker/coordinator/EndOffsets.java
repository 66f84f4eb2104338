package dev.odradek.broker.coordinator;

import dev.odradek.broker.partition.OffsetQuery;
import dev.odradek.wire.TopicPartition;
import java.util.Collection;
import java.util.Map;
import java.util.function.Consumer;

/// Looks up the end offsets of partitions, on whichever broker leads them.
@FunctionalInterface
public interface EndOffsets {
    /// @param then called once, on any thread, with a result for every partition: the offset after
    ///   the last committed record, or an error
    void find(
            Collection<TopicPartition> partitions, Consumer<Map<TopicPartition, OffsetQuery>> then);
}
