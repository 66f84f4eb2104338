package dev.odradek.broker.restore;

import dev.odradek.broker.plugin.RestoreClient.ProducerState;
import dev.odradek.broker.tier.restore.PartitionPlan;
import dev.odradek.broker.tier.restore.TopicPlan;
import dev.odradek.log.producer.ProducerEntry;
import dev.odradek.wire.TopicPartition;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/// A transaction whose records are in the bucket, but whose marker is not. Brokers copy records
/// only after their transaction has ended, so it may well have been committed.
///
/// @param lastOffset no later record belongs to it
record UndecidedTransaction(TopicPartition partition, ProducerState producer, long lastOffset) {
    static List<UndecidedTransaction> in(TopicPlan plan) {
        return plan.partitions().values().stream().flatMap(UndecidedTransaction::in).toList();
    }

    private static Stream<UndecidedTransaction> in(PartitionPlan plan) {
        List<Long> open = plan.openTransactions();
        return plan.producers().stream()
                .filter(each -> open.contains(each.transactionFirstOffset()))
                .sorted(Comparator.comparingLong(ProducerEntry::transactionFirstOffset))
                .map(each ->
                        new UndecidedTransaction(
                                plan.partition().topicPartition(),
                                new ProducerState(
                                        each.producerId(),
                                        each.epoch(),
                                        each.coordinatorEpoch(),
                                        each.transactionFirstOffset()),
                                plan.endOffset() - 1));
    }

    TransactionName name() {
        return new TransactionName(partition, producer.transactionFirstOffset());
    }

    @Override
    public String toString() {
        return "%s, the records of producer %d (epoch %d) in offsets %d to %d"
                .formatted(
                        name(),
                        producer.id(),
                        producer.epoch(),
                        producer.transactionFirstOffset(),
                        lastOffset);
    }
}
