package dev.odradek.broker.share.deadletter;

import dev.odradek.base.text.LogText;
import dev.odradek.broker.partition.Partition;
import java.util.function.BooleanSupplier;

/// The share-partition whose records are written to a dead-letter topic.
///
/// @param isActive whether this broker is still responsible for it; called on any thread
public record DeadLetterSource(String groupId, Partition partition, BooleanSupplier isActive) {
    String topic() {
        return partition.topicPartition().topic();
    }

    @Override
    public String toString() {
        return partition.topicPartition() + " for share group " + LogText.line(groupId);
    }
}
