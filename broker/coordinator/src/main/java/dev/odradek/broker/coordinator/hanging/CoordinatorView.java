package dev.odradek.broker.coordinator.hanging;

import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.message.DescribeTransactionsResponse;
import java.util.HashSet;
import java.util.Set;

/// The state of a producer at its transaction coordinator, as DescribeTransactions returns it.
///
/// @param brokerId the coordinator
/// @param partitions the partitions of the transaction in progress
record CoordinatorView(
        int brokerId,
        String transactionalId,
        long producerId,
        short epoch,
        boolean isInProgress,
        Set<TopicPartition> partitions,
        int timeoutMs) {
    private static final Set<String> IDLE_STATES =
            Set.of("Empty", "CompleteCommit", "CompleteAbort");

    static CoordinatorView of(int brokerId, DescribeTransactionsResponse.TransactionState state) {
        var partitions = new HashSet<TopicPartition>();
        for (var topic : state.topics()) {
            topic.partitions()
                    .forEach(index -> partitions.add(new TopicPartition(topic.topic(), index)));
        }
        return new CoordinatorView(
                brokerId,
                state.transactionalId(),
                state.producerId(),
                state.producerEpoch(),
                !IDLE_STATES.contains(state.transactionState()),
                partitions,
                state.transactionTimeoutMs());
    }

    /// Whether the coordinator may still end an open transaction itself: it has a transaction in
    /// progress that includes the partition, with a producer epoch that is at most one higher.
    boolean mayEnd(OpenTransaction open) {
        return isInProgress
                && partitions.contains(open.partition().topicPartition())
                && epoch <= open.producer().epoch() + 1;
    }
}
