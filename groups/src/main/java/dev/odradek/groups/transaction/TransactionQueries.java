package dev.odradek.groups.transaction;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.PrivateTag;
import dev.odradek.wire.coordinator.TransactionLogValue.PartitionsSchema;
import dev.odradek.wire.message.DescribeTransactionsRequest;
import dev.odradek.wire.message.DescribeTransactionsResponse;
import dev.odradek.wire.message.DescribeTransactionsResponse.TopicData;
import dev.odradek.wire.message.ListTransactionsRequest;
import dev.odradek.wire.message.ListTransactionsResponse;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Handles ListTransactions and DescribeTransactions.
///
/// Source: Kafka 4.3.1 TransactionStateManager.listTransactionStates and
/// TransactionCoordinator.handleDescribeTransactions.
@OwnedBy("coordinator queue")
final class TransactionQueries {
    private final Transactions transactions;

    TransactionQueries(Transactions transactions) {
        this.transactions = transactions;
    }

    /// Applies all filters except the pattern, which is too expensive for the shard's queue.
    ListTransactionsResponse list(ListTransactionsRequest request, long nowMs) {
        var response = new ListTransactionsResponse();
        Set<TransactionState> states = EnumSet.noneOf(TransactionState.class);
        for (String name : request.stateFilters()) {
            TransactionState state = TransactionState.named(name);
            if (state == null) {
                response.unknownStateFilters().add(name);
            } else {
                states.add(state);
            }
        }
        var producerIds = new HashSet<>(request.producerIdFilters());
        transactions
                .all()
                .forEach((transactionalId, known) -> {
                    if ((request.stateFilters().isEmpty() || states.contains(known.state()))
                            && (producerIds.isEmpty() || producerIds.contains(known.producerId()))
                            && (request.durationFilter() < 0
                                    || nowMs - known.startedAtMs() > request.durationFilter())) {
                        response.transactionStates()
                                .add(
                                        new ListTransactionsResponse.TransactionState()
                                                .transactionalId(transactionalId)
                                                .producerId(known.producerId())
                                                .transactionState(known.state().stateName()));
                    }
                });
        return response;
    }

    /// @param request a request for a single transactional ID
    DescribeTransactionsResponse describe(DescribeTransactionsRequest request) {
        String transactionalId = request.transactionalIds().getFirst();
        TransactionMetadata known = transactions.get(transactionalId);
        var described =
                new DescribeTransactionsResponse.TransactionState()
                        .transactionalId(transactionalId);
        if (known == null) {
            described.errorCode(ErrorCode.TRANSACTIONAL_ID_NOT_FOUND.code());
        } else {
            described
                    .producerId(known.producerId())
                    .producerEpoch(known.producerEpoch())
                    .transactionState(known.state().stateName())
                    .transactionTimeoutMs(known.timeoutMs())
                    .transactionStartTimeMs(known.startedAtMs());
            if (known.clientVersion() >= TransactionMetadata.EPOCH_BUMP_SINCE
                    && PrivateTag.EPOCH_BUMPS.find(request.unknownTaggedFields()) != null) {
                described.unknownTaggedFields(List.of(PrivateTag.EPOCH_BUMPS.field(new byte[0])));
            }
            for (PartitionsSchema topic : known.partitionsByTopic()) {
                described
                        .topics()
                        .add(new TopicData().topic(topic.topic()).partitions(topic.partitionIds()));
            }
        }
        var response = new DescribeTransactionsResponse();
        response.transactionStates().add(described);
        return response;
    }
}
