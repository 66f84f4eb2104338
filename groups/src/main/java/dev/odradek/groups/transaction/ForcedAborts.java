package dev.odradek.groups.transaction;

import static dev.odradek.groups.transaction.TransactionMetadata.EPOCH_BUMP_SINCE;
import static dev.odradek.groups.transaction.TransactionMetadata.NO_PRODUCER_ID;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.groups.shard.CoordinatorMoment;
import dev.odradek.groups.shard.CoordinatorResult;
import dev.odradek.groups.shard.ResponseFuture;
import dev.odradek.groups.shard.ShardExecutor;
import dev.odradek.groups.shard.TimerKey;
import dev.odradek.wire.ErrorCode;

/// Aborts transactions that time out or whose producer is replaced, and fences the producer.
@OwnedBy("coordinator queue")
final class ForcedAborts {
    private static final long RETRY_MS = 1_000;

    /// The timeout of an open transaction. The timer stays active until the transaction completes.
    record TransactionTimeout(String transactionalId) implements TimerKey {}

    private final ShardExecutor executor;
    private final TransactionCluster cluster;
    private final Transactions transactions;
    private final TransactionCompleter completer;
    private final int checkMs;

    /// @param checkMs the interval in milliseconds to a multiple of which transaction timeouts are
    ///   rounded up
    ForcedAborts(
            ShardExecutor executor,
            TransactionCluster cluster,
            Transactions transactions,
            TransactionCompleter completer,
            int checkMs) {
        this.executor = executor;
        this.cluster = cluster;
        this.transactions = transactions;
        this.completer = completer;
        this.checkMs = checkMs;
    }

    /// Schedules the abort of a transaction that exceeds the producer's timeout. Setting the clock
    /// back does not extend the timeout, because timers use a monotonic clock. The wall clock is
    /// used only to compute the remaining time after a failover.
    void scheduleTimeout(
            String transactionalId, TransactionMetadata open, CoordinatorResult result) {
        // A producer in a two-phase commit has no timeout.
        if (open.timeoutMs() != Integer.MAX_VALUE) {
            long passedMs = Math.max(0, result.nowMs() - open.startedAtMs());
            long checks = ((long) open.timeoutMs() + checkMs - 1) / checkMs;
            result.schedule(new TransactionTimeout(transactionalId), checks * checkMs - passedMs);
        }
    }

    void onTimeout(TransactionTimeout timeout, CoordinatorResult result) {
        TransactionMetadata known = transactions.get(timeout.transactionalId());
        if (known == null) {
            return;
        }
        boolean isOpen = known.state() == TransactionState.ONGOING;
        if (isOpen || known.state().isPrepared()) {
            // Check again later, because the records that end the transaction may fail to be
            // written.
            result.schedule(timeout, RETRY_MS);
        }
        if (isOpen) {
            CoordinatorMoment.TRANSACTION_TIMED_OUT.reach();
            abort(timeout.transactionalId(), known, result);
        }
    }

    /// @param open an ongoing transaction
    void abort(String transactionalId, TransactionMetadata open, CoordinatorResult result) {
        short version = cluster.transactionVersion();
        if (version < EPOCH_BUMP_SINCE) {
            completer.prepare(transactionalId, open.fenced(result.nowMs()), result);
        } else if (open.isEpochExhausted()) {
            cluster.nextProducerId((producerId, error) ->
                    executor.submit(
                            ResponseFuture.IGNORED,
                            next -> {
                                boolean isSame = open.equals(transactions.get(transactionalId));
                                if (isSame && error == ErrorCode.NONE) {
                                    abort(transactionalId, open, version, producerId, next);
                                }
                            }));
        } else {
            abort(transactionalId, open, version, NO_PRODUCER_ID, result);
        }
    }

    private void abort(
            String transactionalId,
            TransactionMetadata open,
            short version,
            long newProducerId,
            CoordinatorResult result) {
        completer.prepare(
                transactionalId,
                open.prepared(false, version, newProducerId, result.nowMs()),
                result);
    }
}
