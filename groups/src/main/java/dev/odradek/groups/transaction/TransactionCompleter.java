package dev.odradek.groups.transaction;

import dev.odradek.base.check.Invariant;
import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.retry.ExponentialBackoff;
import dev.odradek.groups.shard.CoordinatorMoment;
import dev.odradek.groups.shard.CoordinatorResult;
import dev.odradek.groups.shard.ResponseFuture;
import dev.odradek.groups.shard.ShardContext;
import dev.odradek.groups.shard.TimerKey;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.TopicPartition;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Completes prepared transactions: writes their markers, retrying until all succeed, and then
/// records the completion.
@OwnedBy("coordinator queue")
final class TransactionCompleter {
    private static final long INITIAL_BACKOFF_MS = 10;
    private static final long MAX_BACKOFF_MS = 1_000;

    /// A prepared transaction whose markers are being written.
    private static final class Completion {
        private final TransactionMetadata prepared;
        private final Set<TopicPartition> unmarked;
        private final Set<TopicPartition> failed = new LinkedHashSet<>();
        private final ExponentialBackoff backoff =
                new ExponentialBackoff(INITIAL_BACKOFF_MS, MAX_BACKOFF_MS);

        private Completion(TransactionMetadata prepared) {
            this.prepared = prepared;
            this.unmarked = new LinkedHashSet<>(prepared.partitions());
        }
    }

    /// The timer that retries failed markers or a failed completion record.
    record CompletionRetry(String transactionalId) implements TimerKey {}

    private final ShardContext shard;
    private final TransactionCluster cluster;
    private final Transactions transactions;
    private final CompletionWaiters waiters;
    private final Map<String, Completion> completions = new HashMap<>();

    TransactionCompleter(
            ShardContext shard,
            TransactionCluster cluster,
            Transactions transactions,
            CompletionWaiters waiters) {
        this.shard = shard;
        this.cluster = cluster;
        this.transactions = transactions;
        this.waiters = waiters;
    }

    /// Writes the prepare record. The markers are written only once that record is committed,
    /// because until then a failover could change the outcome.
    void prepare(String transactionalId, TransactionMetadata prepared, CoordinatorResult result) {
        transactions.put(transactionalId, prepared, result);
        CoordinatorMoment.TRANSACTION_PREPARING.reach();
        result.whenCommitted((error, next) -> {
            if (error == ErrorCode.NONE) {
                begin(transactionalId, prepared);
            } else {
                waiters.onFailed(transactionalId, error, next);
            }
        });
    }

    /// Starts writing the markers of a transaction whose prepare record is committed.
    void begin(String transactionalId, TransactionMetadata prepared) {
        var completion = new Completion(prepared);
        completions.put(transactionalId, completion);
        // Use a separate operation so that the response to EndTxn is sent first.
        shard.executor()
                .submit(
                        ResponseFuture.IGNORED,
                        result ->
                                writeMarkers(
                                        transactionalId,
                                        completion,
                                        prepared.partitions(),
                                        result));
    }

    void onRetry(CompletionRetry retry, CoordinatorResult result) {
        Completion completion = completions.get(retry.transactionalId());
        if (completion != null) {
            Set<TopicPartition> failed = new LinkedHashSet<>(completion.failed);
            completion.failed.clear();
            writeMarkers(retry.transactionalId(), completion, failed, result);
        }
    }

    private void writeMarkers(
            String transactionalId,
            Completion completion,
            Set<TopicPartition> partitions,
            CoordinatorResult result) {
        if (completion.unmarked.isEmpty()) {
            complete(transactionalId, completion, result);
            return;
        }
        TransactionMetadata prepared = completion.prepared;
        // A marker cannot be taken back, and one for an earlier transaction could end a later one.
        TransactionMetadata current = transactions.get(transactionalId);
        Invariant.check(
                prepared.state().isPrepared() && prepared.equals(current),
                "markers for %s are due, but transactional ID %s is in state %s",
                prepared,
                transactionalId,
                current);
        CoordinatorMoment.MARKERS_SENDING.reach();
        cluster.writeMarkers(
                new TransactionMarkers(
                        prepared.producerId(),
                        prepared.producerEpoch(),
                        shard.leaderEpoch(),
                        prepared.state() == TransactionState.PREPARE_COMMIT,
                        prepared.clientVersion(),
                        List.copyOf(partitions)),
                results ->
                        shard.executor()
                                .submit(
                                        ResponseFuture.IGNORED,
                                        next ->
                                                onMarkerResults(
                                                        transactionalId,
                                                        completion,
                                                        results,
                                                        next)));
    }

    private void onMarkerResults(
            String transactionalId,
            Completion completion,
            Map<TopicPartition, ErrorCode> results,
            CoordinatorResult result) {
        boolean awaitsRetry = !completion.failed.isEmpty();
        results.forEach((partition, error) -> {
            if (isSettled(error)) {
                completion.unmarked.remove(partition);
            } else {
                completion.failed.add(partition);
            }
        });
        if (completion.unmarked.isEmpty()) {
            complete(transactionalId, completion, result);
        } else if (!awaitsRetry && !completion.failed.isEmpty()) {
            result.schedule(new CompletionRetry(transactionalId), completion.backoff.onFailure());
            CoordinatorMoment.MARKERS_INCOMPLETE.reach();
        }
    }

    /// Returns whether a marker write with this result needs no retry. INVALID_PRODUCER_EPOCH means
    /// that the partition has seen a later producer epoch, so it already has its marker or the
    /// transaction was abandoned there. Kafka instead leaves such a transaction prepared forever.
    private static boolean isSettled(ErrorCode error) {
        return switch (error) {
            case NONE,
                    INVALID_PRODUCER_EPOCH,
                    UNSUPPORTED_FOR_MESSAGE_FORMAT,
                    UNSUPPORTED_VERSION ->
                    true;
            default -> false;
        };
    }

    private void complete(String transactionalId, Completion completion, CoordinatorResult result) {
        if (!completions.remove(transactionalId, completion)) {
            return;
        }
        Invariant.check(
                completion.prepared.equals(transactions.get(transactionalId)),
                "the state of transactional ID %s changed before its transaction completed",
                transactionalId);
        transactions.put(transactionalId, completion.prepared.completed(result.nowMs()), result);
        CoordinatorMoment.TRANSACTION_COMPLETING.reach();
        result.cancel(new ForcedAborts.TransactionTimeout(transactionalId));
        result.whenCommitted((error, next) -> {
            if (error != ErrorCode.NONE) {
                completions.put(transactionalId, completion);
                next.schedule(new CompletionRetry(transactionalId), completion.backoff.onFailure());
            }
        });
        waiters.onCompleted(transactionalId, result);
    }
}
