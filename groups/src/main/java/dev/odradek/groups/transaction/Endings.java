package dev.odradek.groups.transaction;

import dev.odradek.base.check.Invariant;
import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.retry.ExponentialBackoff;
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

/// Sees prepared transactions to their end: has their markers written, again and again where that
/// fails, and then completes them.
@OwnedBy("coordinator queue")
final class Endings {
    private static final long RETRY_FIRST_MS = 10;
    private static final long RETRY_LAST_MS = 1_000;

    /// One transaction on its way.
    private static final class Ending {
        private final TransactionMetadata prepared;
        private final Set<TopicPartition> unmarked;
        private final Set<TopicPartition> refused = new LinkedHashSet<>();
        private final ExponentialBackoff backoff =
                new ExponentialBackoff(RETRY_FIRST_MS, RETRY_LAST_MS);

        private Ending(TransactionMetadata prepared) {
            this.prepared = prepared;
            this.unmarked = new LinkedHashSet<>(prepared.partitions());
        }
    }

    /// Time to go on with what failed.
    record EndingRetry(String transactionalId) implements TimerKey {}

    private final ShardContext shard;
    private final TransactionCluster cluster;
    private final Transactions transactions;
    private final EndAwaiters awaiters;
    private final Map<String, Ending> endings = new HashMap<>();

    Endings(
            ShardContext shard,
            TransactionCluster cluster,
            Transactions transactions,
            EndAwaiters awaiters) {
        this.shard = shard;
        this.cluster = cluster;
        this.transactions = transactions;
        this.awaiters = awaiters;
    }

    /// Writes down how the transaction ends, and goes on once no failover can change that.
    void prepare(String transactionalId, TransactionMetadata prepared, CoordinatorResult result) {
        transactions.put(transactionalId, prepared, result);
        result.whenCommitted((error, next) -> {
            if (error == ErrorCode.NONE) {
                begin(transactionalId, prepared);
            } else {
                awaiters.onFailed(transactionalId, error, next);
            }
        });
    }

    /// The decision is committed.
    void begin(String transactionalId, TransactionMetadata prepared) {
        var ending = new Ending(prepared);
        endings.put(transactionalId, ending);
        // As a decision of its own: whoever asked for the end is answered first.
        shard.reentry()
                .decide(
                        ResponseFuture.NOBODY,
                        result -> goOn(transactionalId, ending, prepared.partitions(), result));
    }

    void onRetry(EndingRetry retry, CoordinatorResult result) {
        Ending ending = endings.get(retry.transactionalId());
        if (ending != null) {
            Set<TopicPartition> refused = new LinkedHashSet<>(ending.refused);
            ending.refused.clear();
            goOn(retry.transactionalId(), ending, refused, result);
        }
    }

    private void goOn(
            String transactionalId,
            Ending ending,
            Set<TopicPartition> partitions,
            CoordinatorResult result) {
        if (ending.unmarked.isEmpty()) {
            complete(transactionalId, ending, result);
            return;
        }
        TransactionMetadata prepared = ending.prepared;
        cluster.writeMarkers(
                new TransactionMarkers(
                        prepared.producerId(),
                        prepared.producerEpoch(),
                        shard.leaderEpoch(),
                        prepared.state() == TransactionState.PREPARE_COMMIT,
                        prepared.clientVersion(),
                        List.copyOf(partitions)),
                answer ->
                        shard.reentry()
                                .decide(
                                        ResponseFuture.NOBODY,
                                        next -> onAnswer(transactionalId, ending, answer, next)));
    }

    private void onAnswer(
            String transactionalId,
            Ending ending,
            Map<TopicPartition, ErrorCode> answer,
            CoordinatorResult result) {
        boolean awaitsRetry = !ending.refused.isEmpty();
        answer.forEach((partition, error) -> {
            if (isSettled(error)) {
                ending.unmarked.remove(partition);
            } else {
                ending.refused.add(partition);
            }
        });
        if (ending.unmarked.isEmpty()) {
            complete(transactionalId, ending, result);
        } else if (!awaitsRetry && !ending.refused.isEmpty()) {
            result.schedule(new EndingRetry(transactionalId), ending.backoff.onFailure());
        }
    }

    /// Whether a partition needs no other marker. One with a later epoch of the producer has had
    /// its marker, or was given up by all; Kafka leaves such a transaction prepared for ever.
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

    private void complete(String transactionalId, Ending ending, CoordinatorResult result) {
        if (!endings.remove(transactionalId, ending)) {
            return;
        }
        Invariant.check(
                ending.prepared.equals(transactions.get(transactionalId)),
                "the transaction of %s went on before its end",
                transactionalId);
        transactions.put(transactionalId, ending.prepared.completed(result.nowMs()), result);
        result.cancel(new ForcedAborts.TransactionTimeout(transactionalId));
        result.whenCommitted((error, next) -> {
            if (error != ErrorCode.NONE) {
                endings.put(transactionalId, ending);
                next.schedule(new EndingRetry(transactionalId), ending.backoff.onFailure());
            }
        });
        awaiters.onEnded(transactionalId, result);
    }
}
