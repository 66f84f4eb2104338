package dev.odradek.broker.coordinator.hanging;

import dev.odradek.broker.partition.Partition;
import dev.odradek.log.ActiveProducer;
import dev.odradek.log.PartitionLog;

/// A transaction that is open in a partition that this broker leads.
///
/// @param producer the producer's state in the partition when the transaction was found
/// @param openMs a lower bound of the time for which it has been open
/// @param isAwaited whether a produce request or a marker is being delayed until it is resolved
record OpenTransaction(
        Partition partition, ActiveProducer producer, long openMs, boolean isAwaited) {
    /// Whether this broker still leads the partition, the transaction is still open, and its
    /// producer has written nothing there since this object was created.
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

    /// Whether it has records that are only in remote storage. Records are copied only after their
    /// transaction has ended, so its marker was lost, as in a restore from the bucket.
    boolean isRemote() {
        PartitionLog log = partition.log();
        return Math.max(producer.transactionFirstOffset(), log.logStartOffset())
                < log.localStartOffset();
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
