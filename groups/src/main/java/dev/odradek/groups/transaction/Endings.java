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

/// Completes prepared transactions: writes their markers, retrying until all succeed, and then
/// records the completion.
@OwnedBy("coordinator queue")
final class Endings {
    private static final long RETRY_FIRST_MS = 10;
    private static final long RETRY_LAST_MS = 1_000;

    /// A prepared transaction whose markers are being written.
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

    /// The timer that retries failed markers or a failed completion record.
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

    /// Writes the prepare record, and starts writing markers once it is committed and no failover
    /// can change the outcome.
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

    /// Starts writing the markers of a transaction whose prepare record is committed.
    void begin(String transactionalId, TransactionMetadata prepared) {
        var ending = new Ending(prepared);
        endings.put(transactionalId, ending);
        // Use a separate operation so that the response to EndTxn is sent first.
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

    /// Returns whether a partition needs no further marker. A partition with a later producer epoch
    /// has already received its marker, or the transaction was abandoned there; Kafka leaves such a
    /// transaction prepared forever.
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
                "the state of transactional ID %s changed before its transaction completed",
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
