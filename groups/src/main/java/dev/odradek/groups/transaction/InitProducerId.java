package dev.odradek.groups.transaction;

import static dev.odradek.groups.transaction.TransactionMetadata.LAST_EPOCH;
import static dev.odradek.groups.transaction.TransactionMetadata.NO_EPOCH;
import static dev.odradek.groups.transaction.TransactionMetadata.NO_PRODUCER_ID;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.groups.shard.CoordinatorMoment;
import dev.odradek.groups.shard.CoordinatorResult;
import dev.odradek.groups.shard.ResponseFuture;
import dev.odradek.groups.shard.ShardExecutor;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.InitProducerIdRequest;
import dev.odradek.wire.message.InitProducerIdResponse;

/// Handles InitProducerId, with which a producer takes over a transactional ID and fences the
/// previous owner. A producer that sends its current ID and epoch is recovering from an error, and
/// is itself fenced if it has been replaced (KIP-360).
///
/// Source: Kafka 4.3.1 TransactionCoordinator.handleInitProducerId.
@OwnedBy("coordinator queue")
final class InitProducerId {
    private final ShardExecutor executor;
    private final TransactionCluster cluster;
    private final Transactions transactions;
    private final CompletionWaiters waiters;
    private final ForcedAborts aborts;

    InitProducerId(
            ShardExecutor executor,
            TransactionCluster cluster,
            Transactions transactions,
            CompletionWaiters waiters,
            ForcedAborts aborts) {
        this.executor = executor;
        this.cluster = cluster;
        this.transactions = transactions;
        this.waiters = waiters;
        this.aborts = aborts;
    }

    void init(
            InitProducerIdRequest request,
            ResponseFuture<InitProducerIdResponse> future,
            CoordinatorResult result) {
        init(request, NO_PRODUCER_ID, future, result);
    }

    /// @param freshProducerId a newly allocated producer ID, or -1 if none has been allocated
    private void init(
            InitProducerIdRequest request,
            long freshProducerId,
            ResponseFuture<InitProducerIdResponse> future,
            CoordinatorResult result) {
        String transactionalId = transactionalId(request);
        TransactionMetadata known = transactions.get(transactionalId);
        if (known == null) {
            if (freshProducerId == NO_PRODUCER_ID) {
                allocateProducerId(request, future);
            } else {
                TransactionMetadata unused = TransactionMetadata.unused(freshProducerId);
                accept(request, unused, (short) 0, NO_EPOCH, future, result);
            }
        } else if (known.state().isPrepared()) {
            awaitCompletion(request, freshProducerId, future, result);
        } else if (isReplaced(request, known)) {
            transactions.confirmRejection(
                    transactionalId, request.producerId(), request.producerEpoch(), result);
            result.fail(future, ErrorCode.PRODUCER_FENCED);
        } else if (known.state() == TransactionState.ONGOING) {
            CoordinatorMoment.TRANSACTION_FENCED.reach();
            aborts.abort(transactionalId, known, result);
            awaitCompletion(request, freshProducerId, future, result);
        } else if (isRetry(request, known)) {
            accept(
                    request,
                    known,
                    known.producerEpoch(),
                    known.lastProducerEpoch(),
                    future,
                    result);
        } else {
            short lastEpoch = isKnownProducer(request) ? known.producerEpoch() : NO_EPOCH;
            if (!known.isEpochExhausted()) {
                short epoch = (short) (known.producerEpoch() + 1);
                accept(request, known, epoch, lastEpoch, future, result);
                CoordinatorMoment.PRODUCER_EPOCH_BUMPED.reach();
            } else if (freshProducerId == NO_PRODUCER_ID) {
                allocateProducerId(request, future);
            } else {
                accept(
                        request,
                        known.rotated(
                                freshProducerId, lastEpoch, timeoutMs(request), result.nowMs()),
                        future,
                        result);
            }
        }
    }

    private void accept(
            InitProducerIdRequest request,
            TransactionMetadata before,
            short epoch,
            short lastEpoch,
            ResponseFuture<InitProducerIdResponse> future,
            CoordinatorResult result) {
        accept(
                request,
                before.initialized(epoch, lastEpoch, timeoutMs(request), result.nowMs()),
                future,
                result);
    }

    private void accept(
            InitProducerIdRequest request,
            TransactionMetadata accepted,
            ResponseFuture<InitProducerIdResponse> future,
            CoordinatorResult result) {
        transactions.put(transactionalId(request), accepted, result);
        result.complete(
                future,
                new InitProducerIdResponse()
                        .producerId(accepted.producerId())
                        .producerEpoch(accepted.producerEpoch()));
    }

    private void allocateProducerId(
            InitProducerIdRequest request, ResponseFuture<InitProducerIdResponse> future) {
        cluster.nextProducerId((producerId, error) ->
                executor.submit(
                        future,
                        next -> {
                            if (error == ErrorCode.NONE) {
                                init(request, producerId, future, next);
                            } else {
                                next.fail(future, error);
                            }
                        }));
    }

    private void awaitCompletion(
            InitProducerIdRequest request,
            long freshProducerId,
            ResponseFuture<InitProducerIdResponse> future,
            CoordinatorResult result) {
        waiters.await(
                transactionalId(request),
                future,
                next -> init(request, freshProducerId, future, next),
                CompletionWaiters.CLIENT_WAIT_MS,
                result);
    }

    /// Returns whether the request carries a producer ID and epoch but another producer now owns
    /// the transactional ID. This is checked before any abort, unlike in Kafka, which checks the
    /// epoch only after it has aborted the new owner's transaction.
    private static boolean isReplaced(InitProducerIdRequest request, TransactionMetadata known) {
        if (!isKnownProducer(request)) {
            return false;
        }
        boolean isSame =
                request.producerId() == known.producerId()
                        && request.producerEpoch() == known.producerEpoch();
        return !isSame && !isRetry(request, known);
    }

    /// Returns whether the request is a retry: the producer's epoch was already bumped, but the
    /// producer missed the response. No other producer can have initialized in between, because
    /// that would have cleared `lastProducerEpoch`.
    private static boolean isRetry(InitProducerIdRequest request, TransactionMetadata known) {
        boolean wasRotated =
                request.producerId() == known.previousProducerId()
                        && request.producerEpoch() >= LAST_EPOCH;
        return isKnownProducer(request)
                && known.state() != TransactionState.ONGOING
                && (request.producerId() == known.producerId() || wasRotated)
                && request.producerEpoch() == known.lastProducerEpoch()
                && request.producerEpoch() != known.producerEpoch();
    }

    private static boolean isKnownProducer(InitProducerIdRequest request) {
        return request.producerId() != NO_PRODUCER_ID;
    }

    private static int timeoutMs(InitProducerIdRequest request) {
        return request.enable2Pc() ? Integer.MAX_VALUE : request.transactionTimeoutMs();
    }

    private static String transactionalId(InitProducerIdRequest request) {
        String transactionalId = request.transactionalId();
        if (transactionalId == null) {
            throw new IllegalArgumentException(
                    "InitProducerId without a transactional ID was routed to the transaction"
                            + " coordinator");
        }
        return transactionalId;
    }
}
