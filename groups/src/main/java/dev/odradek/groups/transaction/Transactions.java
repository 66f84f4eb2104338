package dev.odradek.groups.transaction;

import dev.odradek.base.check.Invariant;
import dev.odradek.base.check.OwnedBy;
import dev.odradek.groups.shard.CoordinatorRecord;
import dev.odradek.groups.shard.CoordinatorResult;
import dev.odradek.groups.shard.UndoLog;
import dev.odradek.groups.shard.UndoMap;
import dev.odradek.wire.coordinator.TransactionLogKey;
import dev.odradek.wire.coordinator.TransactionLogValue;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The transactional IDs of a shard. Every change is either written to the log or undone.
@OwnedBy("coordinator queue")
final class Transactions {
    private final UndoMap<String, TransactionMetadata> ids;
    private final TransactionCluster cluster;

    Transactions(UndoLog undo, TransactionCluster cluster) {
        ids = new UndoMap<>(undo);
        this.cluster = cluster;
    }

    void replay(CoordinatorRecord record) {
        String transactionalId = ((TransactionLogKey) record.key()).transactionalId();
        var value = (TransactionLogValue) record.value();
        if (value == null) {
            ids.remove(transactionalId);
        } else {
            ids.put(transactionalId, TransactionMetadata.of(value));
        }
    }

    @Nullable TransactionMetadata get(String transactionalId) {
        return ids.get(transactionalId);
    }

    /// Returns a live view of the metadata by transactional ID. The caller must not keep it while
    /// that metadata changes.
    Map<String, TransactionMetadata> all() {
        return ids.view();
    }

    /// Updates the state immediately and appends its record to the operation's result.
    void put(String transactionalId, TransactionMetadata changed, CoordinatorResult result) {
        checkTransition(transactionalId, changed);
        ids.put(transactionalId, changed);
        result.appendWithoutReplay(changed.toRecord(transactionalId, cluster.transactionVersion()));
    }

    /// Precedes each rejection that a producer cannot retry. It writes the unchanged state again,
    /// so that the response is sent only if this broker is still the coordinator: producers and
    /// partition leaders learn of a new one at different times. No coordinator would accept a
    /// replaced producer, so that rejection needs no write.
    void confirmRejection(
            String transactionalId, long producerId, short epoch, CoordinatorResult result) {
        TransactionMetadata known = ids.get(transactionalId);
        if (known == null) {
            result.appendWithoutReplay(
                    CoordinatorRecord.tombstone(TransactionMetadata.key(transactionalId)));
        } else if (!known.hasReplaced(producerId, epoch)) {
            result.appendWithoutReplay(
                    known.toRecord(transactionalId, cluster.transactionVersion()));
        }
    }

    private void checkTransition(String transactionalId, TransactionMetadata changed) {
        TransactionMetadata before = ids.get(transactionalId);
        Invariant.check(
                before == null || before.canTransitionTo(changed),
                "transactional ID %s cannot transition from %s to %s",
                transactionalId,
                before,
                changed);
    }

    /// Removes the ID immediately and appends its tombstone to the operation's result.
    void remove(String transactionalId, CoordinatorResult result) {
        ids.remove(transactionalId);
        result.appendWithoutReplay(
                CoordinatorRecord.tombstone(TransactionMetadata.key(transactionalId)));
    }
}
