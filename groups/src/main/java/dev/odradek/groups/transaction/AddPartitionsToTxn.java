package dev.odradek.groups.transaction;

import static dev.odradek.groups.transaction.TransactionMetadata.EPOCH_BUMP_SINCE;
import static dev.odradek.wire.AddPartitionsToTxnMessages.FROM_BROKERS_SINCE;
import static dev.odradek.wire.AddPartitionsToTxnMessages.partitions;
import static dev.odradek.wire.AddPartitionsToTxnMessages.response;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.groups.shard.ClientContext;
import dev.odradek.groups.shard.CoordinatorResult;
import dev.odradek.groups.shard.ResponseFuture;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.InternalTopics;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.message.AddOffsetsToTxnRequest;
import dev.odradek.wire.message.AddOffsetsToTxnResponse;
import dev.odradek.wire.message.AddPartitionsToTxnRequest;
import dev.odradek.wire.message.AddPartitionsToTxnRequest.AddPartitionsToTxnTransaction;
import dev.odradek.wire.message.AddPartitionsToTxnResponse;
import java.util.List;

/// Handles AddPartitionsToTxn and AddOffsetsToTxn, which add partitions to a transaction or verify
/// that they are in it. Up to version 3, clients send the request for their own transaction. Later
/// versions come from brokers on behalf of producers, and reach this class one transaction at a
/// time.
///
/// Source: Kafka 4.3.1 TransactionCoordinator.handleAddPartitionsToTransaction and
/// handleVerifyPartitionsInTransaction.
@OwnedBy("coordinator queue")
public final class AddPartitionsToTxn {
    /// Requests from other brokers do not wait for the previous transaction to complete. Such a
    /// request batches many transactions into one response, so one slow completion would delay the
    /// first produce request of all the others.
    private static final long NO_WAIT = 0;

    /// Brokers of Kafka 3.6 and 3.7 send version 4. They do not know TRANSACTION_ABORTABLE, and
    /// would pass it to the producer as UNKNOWN_SERVER_ERROR.
    private static final int ABORTABLE_SINCE = 5;

    private final TransactionCluster cluster;
    private final Transactions transactions;
    private final CompletionWaiters waiters;
    private final ForcedAborts aborts;
    private final int brokerWaitMs;

    /// A producer and the partitions that it adds.
    ///
    /// @param waitMs how long to wait for the producer's previous transaction to complete
    private record Addition(
            String transactionalId,
            long producerId,
            short producerEpoch,
            List<TopicPartition> partitions,
            short transactionVersion,
            long waitMs) {}

    AddPartitionsToTxn(
            TransactionCluster cluster,
            Transactions transactions,
            CompletionWaiters waiters,
            ForcedAborts aborts,
            int brokerWaitMs) {
        this.cluster = cluster;
        this.transactions = transactions;
        this.waiters = waiters;
        this.aborts = aborts;
        this.brokerWaitMs = brokerWaitMs;
    }

    void add(
            AddPartitionsToTxnRequest request,
            ClientContext client,
            ResponseFuture<AddPartitionsToTxnResponse> future,
            CoordinatorResult result) {
        int apiVersion = client.apiVersion();
        if (apiVersion < FROM_BROKERS_SINCE) {
            var addition =
                    new Addition(
                            request.v3AndBelowTransactionalId(),
                            request.v3AndBelowProducerId(),
                            request.v3AndBelowProducerEpoch(),
                            partitions(request.v3AndBelowTopics()),
                            (short) 0,
                            CompletionWaiters.CLIENT_WAIT_MS);
            add(addition, future, response(request, apiVersion, _ -> ErrorCode.NONE), result);
            return;
        }
        AddPartitionsToTxnTransaction requested = request.transactions().getFirst();
        var addition =
                new Addition(
                        requested.transactionalId(),
                        requested.producerId(),
                        requested.producerEpoch(),
                        partitions(requested.topics()),
                        EPOCH_BUMP_SINCE,
                        client.isThisBroker() ? brokerWaitMs : NO_WAIT);
        if (requested.verifyOnly()) {
            verify(request, addition, apiVersion, future, result);
        } else {
            add(addition, future, response(request, apiVersion, _ -> ErrorCode.NONE), result);
        }
    }

    void addOffsets(
            AddOffsetsToTxnRequest request,
            ResponseFuture<AddOffsetsToTxnResponse> future,
            CoordinatorResult result) {
        var offsets =
                new TopicPartition(
                        InternalTopics.GROUP_OFFSETS,
                        cluster.offsetsPartitionOf(request.groupId()));
        var addition =
                new Addition(
                        request.transactionalId(),
                        request.producerId(),
                        request.producerEpoch(),
                        List.of(offsets),
                        (short) 0,
                        CompletionWaiters.CLIENT_WAIT_MS);
        add(addition, future, new AddOffsetsToTxnResponse(), result);
    }

    private <R> void add(
            Addition requested, ResponseFuture<R> future, R success, CoordinatorResult result) {
        TransactionMetadata known = transactions.get(requested.transactionalId());
        if (known == null) {
            reject(requested, future, ErrorCode.INVALID_PRODUCER_ID_MAPPING, result);
        } else if (known.state().isPrepared() && requested.waitMs() == NO_WAIT) {
            result.fail(future, ErrorCode.CONCURRENT_TRANSACTIONS);
        } else if (known.state().isPrepared()) {
            // Wait before validating the producer ID. If the producer was given a new ID, that ID
            // becomes valid only when the previous transaction completes.
            waiters.await(
                    requested.transactionalId(),
                    future,
                    next -> add(requested, future, success, next),
                    requested.waitMs(),
                    result);
        } else if (known.producerId() != requested.producerId()) {
            reject(requested, future, known.errorForOtherId(requested.producerId()), result);
        } else if (known.producerEpoch() != requested.producerEpoch()) {
            reject(requested, future, ErrorCode.PRODUCER_FENCED, result);
        } else {
            boolean isOpen = known.state() == TransactionState.ONGOING;
            if (!isOpen || !known.partitions().containsAll(requested.partitions())) {
                TransactionMetadata changed =
                        known.withPartitions(
                                requested.partitions(),
                                requested.transactionVersion(),
                                result.nowMs());
                transactions.put(requested.transactionalId(), changed, result);
                if (!isOpen) {
                    aborts.scheduleTimeout(requested.transactionalId(), changed, result);
                }
            }
            result.complete(future, success);
        }
    }

    private void reject(
            Addition requested,
            ResponseFuture<?> future,
            ErrorCode error,
            CoordinatorResult result) {
        confirmRejection(requested, result);
        result.fail(future, error);
    }

    private void confirmRejection(Addition requested, CoordinatorResult result) {
        transactions.confirmRejection(
                requested.transactionalId(),
                requested.producerId(),
                requested.producerEpoch(),
                result);
    }

    private void verify(
            AddPartitionsToTxnRequest request,
            Addition requested,
            int apiVersion,
            ResponseFuture<AddPartitionsToTxnResponse> future,
            CoordinatorResult result) {
        TransactionMetadata known = transactions.get(requested.transactionalId());
        if (known == null) {
            reject(requested, future, ErrorCode.INVALID_PRODUCER_ID_MAPPING, result);
        } else if (known.producerId() != requested.producerId()) {
            reject(requested, future, known.errorForOtherId(requested.producerId()), result);
        } else if (known.producerEpoch() != requested.producerEpoch()) {
            reject(requested, future, ErrorCode.PRODUCER_FENCED, result);
        } else if (known.state().isPrepared()) {
            result.fail(future, ErrorCode.CONCURRENT_TRANSACTIONS);
        } else {
            if (!known.partitions().containsAll(requested.partitions())) {
                confirmRejection(requested, result);
            }
            ErrorCode missing =
                    apiVersion >= ABORTABLE_SINCE
                            ? ErrorCode.TRANSACTION_ABORTABLE
                            : ErrorCode.INVALID_TXN_STATE;
            result.complete(
                    future,
                    response(
                            request,
                            apiVersion,
                            partition ->
                                    known.partitions().contains(partition)
                                            ? ErrorCode.NONE
                                            : missing));
        }
    }
}
