package dev.odradek.broker.coordinator.hanging;

import dev.odradek.wire.PrivateTag;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.message.DescribeTransactionsResponse;
import java.util.HashSet;
import java.util.Set;

/// The state of a producer at its transaction coordinator.
///
/// @param partitions those of the transaction in progress
/// @param bumpsEpochs whether the last transaction is known to have ended with a new producer epoch
///   (KIP-890), so that none has ended in the current epoch
record CoordinatorView(
        int brokerId,
        String transactionalId,
        long producerId,
        short epoch,
        Phase phase,
        Set<TopicPartition> partitions,
        int timeoutMs,
        boolean bumpsEpochs) {
    enum Phase {
        /// No transaction has begun in this epoch.
        EMPTY,
        IN_PROGRESS,
        COMPLETE
    }

    static CoordinatorView of(int brokerId, DescribeTransactionsResponse.TransactionState state) {
        Phase phase =
                switch (state.transactionState()) {
                    case "Empty" -> Phase.EMPTY;
                    case "CompleteCommit", "CompleteAbort" -> Phase.COMPLETE;
                    default -> Phase.IN_PROGRESS;
                };
        var partitions = new HashSet<TopicPartition>();
        for (var topic : state.topics()) {
            topic.partitions()
                    .forEach(index -> partitions.add(new TopicPartition(topic.topic(), index)));
        }
        boolean bumpsEpochs =
                phase == Phase.COMPLETE
                        && PrivateTag.EPOCH_BUMPS.find(state.unknownTaggedFields()) != null;
        return new CoordinatorView(
                brokerId,
                state.transactionalId(),
                state.producerId(),
                state.producerEpoch(),
                phase,
                partitions,
                state.transactionTimeoutMs(),
                bumpsEpochs);
    }
}
