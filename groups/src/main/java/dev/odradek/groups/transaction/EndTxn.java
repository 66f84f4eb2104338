package dev.odradek.groups.transaction;

import static dev.odradek.groups.transaction.TransactionMetadata.EPOCH_BUMP_SINCE;
import static dev.odradek.groups.transaction.TransactionMetadata.LAST_EPOCH;
import static dev.odradek.groups.transaction.TransactionMetadata.NO_PRODUCER_ID;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.groups.shard.CoordinatorResult;
import dev.odradek.groups.shard.ResponseFuture;
import dev.odradek.groups.shard.ShardExecutor;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.EndTxnRequest;
import dev.odradek.wire.message.EndTxnResponse;

/// Handles EndTxn, with which a producer commits or aborts its transaction.
///
/// Source: Kafka 4.3.1 TransactionCoordinator.endTransaction.
@OwnedBy("coordinator queue")
final class EndTxn {
    private static final int EPOCH_BUMP_SINCE_VERSION = 5;

    private final ShardExecutor executor;
    private final TransactionCluster cluster;
    private final Transactions transactions;
    private final TransactionCompleter completer;

    EndTxn(
            ShardExecutor executor,
            TransactionCluster cluster,
            Transactions transactions,
            TransactionCompleter completer) {
        this.executor = executor;
        this.cluster = cluster;
        this.transactions = transactions;
        this.completer = completer;
    }

    void end(
            EndTxnRequest request,
            int apiVersion,
            ResponseFuture<EndTxnResponse> future,
            CoordinatorResult result) {
        TransactionMetadata known = transactions.get(request.transactionalId());
        if (known == null) {
            reject(request, future, ErrorCode.INVALID_PRODUCER_ID_MAPPING, result);
        } else if (apiVersion < EPOCH_BUMP_SINCE_VERSION) {
            endInSameEpoch(request, known, future, result);
        } else {
            endWithNewEpoch(request, known, NO_PRODUCER_ID, future, result);
        }
    }

    private void endInSameEpoch(
            EndTxnRequest request,
            TransactionMetadata known,
            ResponseFuture<EndTxnResponse> future,
            CoordinatorResult result) {
        if (known.producerId() != request.producerId()) {
            reject(request, future, known.errorForOtherId(request.producerId()), result);
        } else if (known.producerEpoch() != request.producerEpoch()) {
            reject(request, future, ErrorCode.PRODUCER_FENCED, result);
        } else if (known.state().isPrepared()) {
            result.fail(future, ErrorCode.CONCURRENT_TRANSACTIONS);
        } else if (known.state() == TransactionState.ONGOING) {
            completer.prepare(
                    request.transactionalId(),
                    known.prepared(request.committed(), (short) 0, NO_PRODUCER_ID, result.nowMs()),
                    result);
            result.complete(future, new EndTxnResponse());
        } else if (hasSameOutcome(known, request)) {
            result.complete(future, new EndTxnResponse());
        } else {
            reject(request, future, ErrorCode.INVALID_TXN_STATE, result);
        }
    }

    /// Ends the transaction and bumps the producer epoch. A retry is recognized because it carries
    /// the previous epoch. An abort with the current epoch is therefore a new abort, and is
    /// accepted even if no transaction is open, because the producer cannot know whether any
    /// partition was added.
    ///
    /// @param freshProducerId a newly allocated producer ID for an exhausted epoch, or -1 if none
    ///   has been allocated
    private void endWithNewEpoch(
            EndTxnRequest request,
            TransactionMetadata known,
            long freshProducerId,
            ResponseFuture<EndTxnResponse> future,
            CoordinatorResult result) {
        if (known.state().isPrepared()) {
            result.fail(future, ErrorCode.CONCURRENT_TRANSACTIONS);
            return;
        }
        boolean hasEnded =
                known.state() == TransactionState.COMPLETE_COMMIT
                        || known.state() == TransactionState.COMPLETE_ABORT;
        boolean wasRotated =
                known.previousProducerId() == request.producerId()
                        && request.producerEpoch() == LAST_EPOCH
                        && known.producerEpoch() == 0;
        boolean isRetry =
                hasEnded && (wasRotated || known.producerEpoch() == request.producerEpoch() + 1);
        if (known.producerId() != request.producerId() && !wasRotated) {
            reject(request, future, known.errorForOtherId(request.producerId()), result);
        } else if (known.producerEpoch() != request.producerEpoch() && !isRetry) {
            reject(request, future, ErrorCode.PRODUCER_FENCED, result);
        } else if (isRetry && hasSameOutcome(known, request)) {
            result.complete(future, responseFor(known));
        } else if (isRetry && request.committed()) {
            // The coordinator aborted the transaction, for example after a timeout. Clients recover
            // from PRODUCER_FENCED, but not from INVALID_TXN_STATE (KAFKA-20785).
            reject(request, future, ErrorCode.PRODUCER_FENCED, result);
        } else if (isRetry) {
            reject(request, future, ErrorCode.INVALID_TXN_STATE, result);
        } else if (request.committed() && known.state() != TransactionState.ONGOING) {
            reject(request, future, ErrorCode.INVALID_TXN_STATE, result);
        } else if (known.isEpochExhausted() && freshProducerId == NO_PRODUCER_ID) {
            cluster.nextProducerId((producerId, error) ->
                    executor.submit(
                            future,
                            next -> endWithFreshId(request, producerId, error, future, next)));
        } else {
            TransactionMetadata prepared =
                    known.prepared(
                            request.committed(),
                            EPOCH_BUMP_SINCE,
                            known.isEpochExhausted() ? freshProducerId : NO_PRODUCER_ID,
                            result.nowMs());
            completer.prepare(request.transactionalId(), prepared, result);
            result.complete(future, responseFor(prepared.completed(result.nowMs())));
        }
    }

    private void reject(
            EndTxnRequest request,
            ResponseFuture<?> future,
            ErrorCode error,
            CoordinatorResult result) {
        transactions.confirmRejection(
                request.transactionalId(), request.producerId(), request.producerEpoch(), result);
        result.fail(future, error);
    }

    private void endWithFreshId(
            EndTxnRequest request,
            long freshProducerId,
            ErrorCode error,
            ResponseFuture<EndTxnResponse> future,
            CoordinatorResult result) {
        TransactionMetadata known = transactions.get(request.transactionalId());
        if (error != ErrorCode.NONE) {
            result.fail(future, error);
        } else if (known == null) {
            reject(request, future, ErrorCode.INVALID_PRODUCER_ID_MAPPING, result);
        } else {
            endWithNewEpoch(request, known, freshProducerId, future, result);
        }
    }

    private static boolean hasSameOutcome(TransactionMetadata known, EndTxnRequest request) {
        return known.state()
                == (request.committed()
                        ? TransactionState.COMPLETE_COMMIT
                        : TransactionState.COMPLETE_ABORT);
    }

    /// Builds the response with the producer ID and epoch for the next transaction.
    private static EndTxnResponse responseFor(TransactionMetadata metadata) {
        return new EndTxnResponse()
                .producerId(metadata.producerId())
                .producerEpoch(metadata.producerEpoch());
    }
}
