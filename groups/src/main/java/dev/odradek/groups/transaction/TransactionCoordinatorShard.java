package dev.odradek.groups.transaction;

import dev.odradek.base.check.Invariant;
import dev.odradek.base.check.OwnedBy;
import dev.odradek.groups.shard.CoordinatorRecord;
import dev.odradek.groups.shard.CoordinatorResult;
import dev.odradek.groups.shard.CoordinatorShard;
import dev.odradek.groups.shard.ShardContext;
import dev.odradek.groups.shard.TimerKey;
import dev.odradek.wire.codec.Uuid;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Map;

/// The transactional IDs of one partition of `__transaction_state`.
@OwnedBy("coordinator queue")
public final class TransactionCoordinatorShard implements CoordinatorShard {
    /// The timer of the periodic check for expired transactional IDs.
    private record IdExpiry() implements TimerKey {}

    private final TransactionCoordinatorSettings settings;
    private final Transactions transactions;
    private final CompletionWaiters waiters;
    private final TransactionCompleter completer;
    private final ForcedAborts aborts;
    private final InitProducerId initProducerId;
    private final AddPartitionsToTxn addPartitions;
    private final EndTxn endTxn;
    private final TransactionQueries queries;

    public TransactionCoordinatorShard(
            TransactionCoordinatorSettings settings,
            TransactionCluster cluster,
            ShardContext shard) {
        this.settings = settings;
        transactions = new Transactions(shard.undo(), cluster);
        waiters = new CompletionWaiters(shard.executor());
        completer = new TransactionCompleter(shard, cluster, transactions, waiters);
        aborts =
                new ForcedAborts(
                        shard.executor(),
                        cluster,
                        transactions,
                        completer,
                        settings.timeoutCheckMs());
        initProducerId =
                new InitProducerId(shard.executor(), cluster, transactions, waiters, aborts);
        addPartitions =
                new AddPartitionsToTxn(
                        cluster, transactions, waiters, aborts, settings.brokerWaitMs());
        endTxn = new EndTxn(shard.executor(), cluster, transactions, completer);
        queries = new TransactionQueries(transactions);
    }

    @Override
    public void replay(long offset, long producerId, CoordinatorRecord record) {
        transactions.replay(record);
    }

    /// Ignores the marker, because this log has no transactional records. It can still contain
    /// markers, since WriteTxnMarkers can name any partition.
    @Override
    public void replayMarker(long producerId, boolean committed) {}

    @Override
    public void onLoaded(CoordinatorResult result) {
        var prepared = new HashMap<String, TransactionMetadata>();
        transactions
                .all()
                .forEach((transactionalId, known) -> {
                    if (known.state() == TransactionState.ONGOING) {
                        aborts.scheduleTimeout(transactionalId, known, result);
                    } else if (known.state().isPrepared()) {
                        prepared.put(transactionalId, known);
                    }
                });
        // Write markers only once the loaded log is committed, because its latest records,
        // including a prepare record, may still be lost.
        result.whenCommitted((_, _) -> prepared.forEach(completer::begin));
        result.schedule(new IdExpiry(), settings.idExpirationCheckMs());
    }

    @Override
    public void onUnloaded(CoordinatorResult result) {
        waiters.onUnloaded(result);
    }

    @Override
    public void onTimer(TimerKey key, CoordinatorResult result) {
        switch (key) {
            case CompletionWaiters.WaitTimeout timeout -> waiters.onTimeout(timeout, result);
            case TransactionCompleter.CompletionRetry retry -> completer.onRetry(retry, result);
            case ForcedAborts.TransactionTimeout timeout -> aborts.onTimeout(timeout, result);
            case IdExpiry expiry -> {
                expireIdleIds(result);
                result.schedule(expiry, settings.idExpirationCheckMs());
            }
            default -> Invariant.check(false, "no handler for timer %s", key);
        }
    }

    /// Does nothing. Partitions of deleted topics are skipped when the markers are written.
    @Override
    public void onTopicsDeleted(Map<String, Uuid> deleted, CoordinatorResult result) {}

    @Override
    public long heapBytes() {
        return transactions.heapBytes();
    }

    boolean lacksId(String transactionalId) {
        return transactions.get(transactionalId) == null;
    }

    InitProducerId initProducerId() {
        return initProducerId;
    }

    AddPartitionsToTxn addPartitions() {
        return addPartitions;
    }

    EndTxn endTxn() {
        return endTxn;
    }

    TransactionQueries queries() {
        return queries;
    }

    private void expireIdleIds(CoordinatorResult result) {
        long untilMs = result.nowMs() - settings.idExpirationMs();
        var idle = new ArrayList<String>();
        transactions
                .all()
                .forEach((transactionalId, known) -> {
                    boolean isIdle =
                            known.state() != TransactionState.ONGOING
                                    && !known.state().isPrepared();
                    if (isIdle && known.updatedAtMs() <= untilMs) {
                        idle.add(transactionalId);
                    }
                });
        result.allowSplit();
        idle.forEach(transactionalId -> transactions.remove(transactionalId, result));
    }
}
