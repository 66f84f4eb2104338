package dev.odradek.broker.coordinator.hanging;

import dev.odradek.broker.partition.Partition;
import dev.odradek.log.ActiveProducer;

/// A transaction that is open in a partition that this broker leads.
///
/// @param openMs a lower bound of its age
/// @param isAwaited whether a write or a marker waits for its resolution
record OpenTransaction(
        Partition partition, ActiveProducer producer, long openMs, boolean isAwaited) {
    /// Whether it is still open, and has no further records.
    boolean isUnchanged() {
        return partition.isLeader()
                && producer.equals(partition.log().activeProducer(producer.producerId()));
    }

    boolean isStillOpen() {
        return partition.isLeader()
                && partition.log().activeProducer(producer.producerId())
                        instanceof ActiveProducer now
                && now.transactionFirstOffset() == producer.transactionFirstOffset()
                && now.epoch() == producer.epoch();
    }

    @Override
    public String toString() {
        return "transaction of producer %d at offset %d of %s"
                .formatted(
                        producer.producerId(),
                        producer.transactionFirstOffset(),
                        partition.topicPartition());
    }
}
