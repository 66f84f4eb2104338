package dev.odradek.groups.transaction;

import dev.odradek.base.check.Invariant;
import dev.odradek.base.check.OwnedBy;
import dev.odradek.groups.shard.CoordinatorRecord;
import dev.odradek.groups.shard.CoordinatorResult;
import dev.odradek.groups.shard.UndoCounter;
import dev.odradek.groups.shard.UndoLog;
import dev.odradek.groups.shard.UndoMap;
import dev.odradek.wire.coordinator.TransactionLogKey;
import dev.odradek.wire.coordinator.TransactionLogValue;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The transactional IDs of a shard. Every change is either written to the log or undone.
@OwnedBy("coordinator queue")
final class Transactions {
    private static final int ID_BYTES = 180;

    private final UndoMap<String, TransactionMetadata> ids;
    private final UndoCounter heapBytes;
    private final TransactionCluster cluster;

    Transactions(UndoLog undo, TransactionCluster cluster) {
        ids = new UndoMap<>(undo);
        heapBytes = new UndoCounter(undo);
        this.cluster = cluster;
    }

    void replay(CoordinatorRecord record) {
        String transactionalId = ((TransactionLogKey) record.key()).transactionalId();
        var value = (TransactionLogValue) record.value();
        set(transactionalId, value == null ? null : TransactionMetadata.of(value));
    }

    /// @param metadata null to remove the ID
    private void set(String transactionalId, @Nullable TransactionMetadata metadata) {
        int sizeBefore = ids.size();
        if (metadata == null) {
            ids.remove(transactionalId);
        } else {
            ids.put(transactionalId, metadata);
        }
        heapBytes.add((ids.size() - sizeBefore) * (ID_BYTES + 2L * transactionalId.length()));
    }

    /// Estimates the heap of the IDs, without the partitions of open transactions.
    long heapBytes() {
        return heapBytes.get();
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
        set(transactionalId, changed);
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
        set(transactionalId, null);
        result.appendWithoutReplay(
                CoordinatorRecord.tombstone(TransactionMetadata.key(transactionalId)));
    }
}
