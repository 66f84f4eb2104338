package dev.odradek.log.producer;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.odradek.base.check.Invariant;
import dev.odradek.base.disk.Disk;
import dev.odradek.log.index.AbortedTransaction;
import dev.odradek.log.producer.ProducerUpdate.TransactionalBatch;
import dev.odradek.wire.CopyWrite;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.record.BatchLayout;
import dev.odradek.wire.record.BatchScanner;
import dev.odradek.wire.record.RecordBatchView;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The producer state of one log, its open transactions, and when to snapshot them. Source: Kafka
/// 4.3.1 ProducerStateManager.
///
/// The monitor guards producers, transactions and verifications, and is never held during I/O. Only
/// the thread that holds the log's write lock changes producers or touches snapshots, so that
/// thread may read [#entries] without the monitor. An idle log without producers allocates only a
/// few small objects.
///
/// Entries are also removed to keep within the [ProducerBudget], even while the state is loaded.
public final class ProducerStates {
    private static final Logger log = LoggerFactory.getLogger(ProducerStates.class);

    private static final int SUMMARIZED_MAX = 16;

    private final ProducerSettings settings;
    private final ProducerTable producers;

    @GuardedBy("this")
    private Map<Long, Verification> verifications = Map.of();

    // Both maps are keyed by the first offset of a transaction. `openTransactions` holds the
    // producer ID of each transaction without a marker. `unreplicatedEnds` holds the offset of each
    // marker that is not yet below the high watermark.
    private TreeMap<Long, Long> openTransactions = new TreeMap<>();

    @GuardedBy("this")
    private TreeMap<Long, Long> unreplicatedEnds = new TreeMap<>();

    private final ProducerSnapshotFiles snapshots;
    private long endOffset;
    private long snapshotOffset;
    // Whether the snapshot at `snapshotOffset`, if any, may not be durable.
    private boolean snapshotUnforced;

    public ProducerStates(Disk disk, Path directory, ProducerSettings settings) {
        this.snapshots = new ProducerSnapshotFiles(disk, directory);
        this.settings = settings;
        this.producers = new ProducerTable(settings.budget());
    }

    /// Returns the offset up to which the state reflects the log.
    public long endOffset() {
        return endOffset;
    }

    /// Records that the state reflects the log up to `offset`, even if no producer changed.
    public synchronized void endOffset(long offset) {
        endOffset = offset;
    }

    public Collection<ProducerEntry> entries() {
        return producers.values();
    }

    public synchronized @Nullable ProducerEntry entry(long producerId) {
        return producers.get(producerId);
    }

    /// Whether a batch has no producer, or merely follows the previous one of its producer. The
    /// producer fields of its header are then known to be intact without its CRC.
    public synchronized boolean isContinuedBy(RecordBatchView batch) {
        if (batch.magic() != BatchLayout.MAGIC || batch.isControl()) {
            return false;
        }
        if (batch.producerId() == BatchLayout.NO_PRODUCER_ID) {
            return true;
        }
        return producers.get(batch.producerId()) instanceof ProducerEntry known
                && known.isContinuedBy(batch);
    }

    /// Validates an append and computes its changes, without applying them.
    ///
    /// @param records complete batches with their final offsets, in the readable bytes
    /// @param transactionVersion the transaction version of the coordinator that wrote a marker, or
    ///   0 if unknown
    public synchronized ProducerDecision check(
            ByteBuf records, AppendOrigin origin, VerificationGuard guard, int transactionVersion) {
        var update = new ProducerUpdate();
        var scanner = new BatchScanner().over(records);
        while (scanner.next()) {
            RecordBatchView batch = scanner.batch();
            if (!batch.hasProducerId()) {
                continue;
            }
            if (origin == AppendOrigin.CLIENT) {
                ProducerEntry known = producers.get(batch.producerId());
                SequenceRange original = known == null ? null : known.duplicateOf(batch);
                if (original != null) {
                    return new ProducerDecision.Duplicate(original);
                }
            }
            ProducerStateError rejection = checkVerification(batch, origin, guard);
            if (rejection == null) {
                rejection = applyToUpdate(batch, origin, transactionVersion, update);
            }
            if (rejection != null) {
                return new ProducerDecision.Rejected(rejection);
            }
        }
        return new ProducerDecision.Accepted(update);
    }

    /// Returns the batch that `rejected` would be a duplicate of if both had the same records, or
    /// null. [#check] sees only the header, and rejects a retry with new timestamps.
    public synchronized @Nullable SequenceRange possibleOriginalOf(RecordBatchView rejected) {
        ProducerEntry known = producers.get(rejected.producerId());
        return known == null ? null : known.newestOpenBatchLike(rejected);
    }

    /// Applies the changes computed by [#check], once the records are in the log.
    ///
    /// @return the transactions that ended, in order; call [#complete] for each
    public synchronized List<CompletedTransaction> apply(ProducerUpdate update) {
        producers.age(endOffset);
        for (ProducerAppend append : update.appends.values()) {
            long producerId = append.after().producerId();
            producers.put(append.after());
            for (long firstOffset : append.begunTransactions) {
                openTransactions.put(firstOffset, producerId);
            }
        }
        if (!verifications.isEmpty()) {
            update.transactional.forEach(this::endVerification);
        }
        return update.completed;
    }

    /// Applies one batch that is already in the log, as during recovery or on a follower.
    ///
    /// @return the transaction that the batch ended, for which [#complete] must be called, or null
    public synchronized @Nullable CompletedTransaction replay(RecordBatchView batch) {
        CompletedTransaction completed = null;
        if (batch.hasProducerId()) {
            var update = new ProducerUpdate();
            ProducerStateError rejection =
                    applyToUpdate(batch, AppendOrigin.REPLICATION, 0, update);
            if (rejection != null) {
                log.warn(
                        "A batch in {} failed producer state validation while the log was loaded,"
                                + " and is kept: {}",
                        snapshots.directory(),
                        rejection.detail());
            }
            apply(update);
            completed = update.completed.isEmpty() ? null : update.completed.getFirst();
        }
        endOffset = batch.nextOffset();
        return completed;
    }

    @GuardedBy("this")
    private @Nullable ProducerStateError applyToUpdate(
            RecordBatchView batch,
            AppendOrigin origin,
            int transactionVersion,
            ProducerUpdate update) {
        long producerId = batch.producerId();
        ProducerAppend append = update.appends.get(producerId);
        if (append == null) {
            ProducerEntry known = producers.get(producerId);
            append =
                    new ProducerAppend(
                            known == null ? new ProducerEntry(producerId) : known,
                            origin,
                            verifications.get(producerId));
            update.appends.put(producerId, append);
        }
        ProducerStateError rejection;
        if (batch.isControl()) {
            EndMarker marker = EndMarker.of(batch);
            if (marker == null) {
                if (append.after().epoch() < 0) {
                    update.appends.remove(producerId);
                }
                return null;
            }
            rejection = append.marker(batch, marker, transactionVersion, update.completed);
        } else {
            rejection = append.data(batch);
        }
        if (rejection == null && batch.isTransactional()) {
            update.transactional.add(
                    new TransactionalBatch(
                            producerId,
                            batch.producerEpoch(),
                            batch.isControl(),
                            origin == AppendOrigin.COORDINATOR));
        }
        return rejection;
    }

    /// Clears the producer's verification state, unless the state belongs to the next transaction.
    /// With transaction version 2, verification of the next transaction may already have started
    /// when the marker of the previous one arrives. The check runs after the batch is written,
    /// because a verification can start during the write.
    @GuardedBy("this")
    private void endVerification(TransactionalBatch batch) {
        Verification verification = verifications.get(batch.producerId());
        if (verification == null) {
            return;
        }
        boolean isForNextTransaction =
                verification.epochBumps && batch.isMarker() && batch.epoch() == verification.epoch;
        if (!isForNextTransaction) {
            // A marker that is replicated, or has a lower epoch, may belong to an earlier
            // transaction.
            verification.guard.isEndedByMarker =
                    batch.isMarker()
                            && batch.isFromCoordinator()
                            && batch.epoch() >= verification.epoch;
            verifications.remove(batch.producerId());
        }
    }

    @GuardedBy("this")
    private @Nullable ProducerStateError checkVerification(
            RecordBatchView batch, AppendOrigin origin, VerificationGuard guard) {
        boolean checked = origin == AppendOrigin.CLIENT || origin == AppendOrigin.COORDINATOR;
        if (!checked
                || !batch.isTransactional()
                || hasOpenTransaction(batch.producerId(), batch.producerEpoch())) {
            return null;
        }
        ProducerStateError fenced = checkFenced(batch.producerId(), batch.producerEpoch());
        if (fenced != null) {
            return fenced;
        }
        if (settings.verifiesTransactions() && !batch.isControl()) {
            Verification verification = verifications.get(batch.producerId());
            if (verification == null || !verification.guard.equals(guard)) {
                return unverified(guard);
            }
        }
        return null;
    }

    /// Only a marker shows that the transaction has ended. A verification is also lost when it
    /// expires, or when the replica follows another leader or moves to another directory meanwhile.
    /// The producer then retries, and need not abort.
    @GuardedBy("this")
    private ProducerStateError unverified(VerificationGuard guard) {
        return guard.isEndedByMarker || guard.equals(VerificationGuard.NONE)
                ? new ProducerStateError(
                        ErrorCode.INVALID_TXN_STATE,
                        "the record was not part of an ongoing transaction")
                : new ProducerStateError(
                        ErrorCode.NOT_ENOUGH_REPLICAS,
                        "the transaction must be verified again, because the log has changed");
    }

    private @Nullable ProducerStateError checkFenced(long producerId, short epoch) {
        ProducerEntry known = producers.get(producerId);
        return known == null || epoch >= known.epoch()
                ? null
                : new ProducerStateError(
                        ErrorCode.INVALID_PRODUCER_EPOCH,
                        "epoch "
                                + epoch
                                + " of producer "
                                + producerId
                                + " is stale; the last seen epoch is "
                                + known.epoch());
    }

    public synchronized boolean hasOpenTransaction(long producerId, short epoch) {
        ProducerEntry known = producers.get(producerId);
        return known != null && known.transactionFirstOffset() >= 0 && known.epoch() == epoch;
    }

    public synchronized boolean hasOpenTransactions() {
        return !openTransactions.isEmpty();
    }

    /// Starts the verification of a transaction.
    ///
    /// @param sequence the sequence number of the first record to be appended
    /// @param epochBumps whether the producer epoch is bumped with every transaction (KIP-890)
    /// @param nowMs wall-clock time
    public synchronized VerificationStart startVerification(
            long producerId, short epoch, int sequence, boolean epochBumps, long nowMs) {
        ProducerStateError fenced = checkFenced(producerId, epoch);
        if (fenced != null) {
            return new VerificationStart.Rejected(fenced);
        }
        if (hasOpenTransaction(producerId, epoch)) {
            return new VerificationStart.NotNeeded();
        }
        if (verifications.isEmpty()) {
            verifications = new HashMap<>();
        }
        Verification verification =
                verifications.computeIfAbsent(
                        producerId, _ -> new Verification(nowMs, sequence, epoch, epochBumps));
        verification.seen(sequence, epoch);
        return new VerificationStart.Required(verification.guard);
    }

    /// Returns the last stable offset right after the marker of `completed`. A follower appends
    /// many batches at once, so transactions that begin after the marker may already be open.
    public long lastStableOffset(CompletedTransaction completed) {
        for (long firstOffset : openTransactions.headMap(completed.lastOffset()).keySet()) {
            if (firstOffset != completed.firstOffset()) {
                return firstOffset;
            }
        }
        return completed.lastOffset() + 1;
    }

    /// Returns the entry of the transaction index for a transaction that is still open.
    public AbortedTransaction indexEntry(CompletedTransaction aborted) {
        return new AbortedTransaction(
                aborted.producerId(),
                aborted.firstOffset(),
                aborted.lastOffset(),
                lastStableOffset(aborted));
    }

    /// Marks the transaction as no longer open. Readers see it as decided once the high watermark
    /// passes its marker.
    public synchronized void complete(CompletedTransaction completed) {
        Long removed = openTransactions.remove(completed.firstOffset());
        Invariant.check(removed != null, "%s was not open in %s", completed, snapshots.directory());
        unreplicatedEnds.put(completed.firstOffset(), completed.lastOffset());
    }

    public synchronized void highWatermark(long offset) {
        if (!unreplicatedEnds.isEmpty()) {
            unreplicatedEnds.values().removeIf(lastOffset -> lastOffset < offset);
        }
    }

    /// Returns the first offset of the earliest transaction that `read_committed` consumers must
    /// wait for, or -1 if no transaction is undecided.
    public synchronized long firstUnstableOffset(long logStartOffset) {
        long first = oldestOpenTransaction(logStartOffset);
        if (!unreplicatedEnds.isEmpty()) {
            first = Math.min(first, unreplicatedEnds.firstKey());
        }
        return first == Long.MAX_VALUE ? -1 : first;
    }

    /// Returns the last write time, in epoch ms, of the producer with the oldest open transaction,
    /// or -1 if no transaction is open.
    public long oldestTransactionMs(long logStartOffset) {
        Long producerId = openTransactions.get(oldestOpenTransaction(logStartOffset));
        ProducerEntry producer = producerId == null ? null : producers.get(producerId);
        return producer == null ? -1 : producer.lastTimestampMs();
    }

    /// Returns the first offset of the oldest open transaction that is not [#isDeletedCopy], or
    /// `Long.MAX_VALUE` if there is none.
    private long oldestOpenTransaction(long logStartOffset) {
        Map.Entry<Long, Long> first = openTransactions.firstEntry();
        while (first != null && isDeletedCopy(first.getValue(), logStartOffset)) {
            first = openTransactions.higherEntry(first.getKey());
        }
        return first == null ? Long.MAX_VALUE : first.getKey();
    }

    /// Whether a producer's batches were copied from another cluster, and are all deleted.
    ///
    /// Consumers must not wait for its open transaction, which may never get a marker: it has no
    /// coordinator here, and a replica that has restarted or is new may not list it for the copier
    /// to abort. It stays open nevertheless, because further batches may be copied, and because
    /// Kafka replicas need the marker if there can be one.
    private boolean isDeletedCopy(long producerId, long logStartOffset) {
        return producerId >= CopyWrite.PRODUCER_ID_MIN
                && producers.get(producerId) instanceof ProducerEntry producer
                && producer.lastOffset() < logStartOffset;
    }

    /// Removes the producers that have been idle for too long and have no open transaction.
    ///
    /// @param nowMs wall-clock time, like the producers' timestamps
    public synchronized void expire(long nowMs) {
        producers.removeIf(entry -> isExpired(entry, nowMs));
        if (!verifications.isEmpty()) {
            verifications
                    .values()
                    .removeIf(entry -> nowMs - entry.startedMs >= settings.expirationMs());
        }
    }

    private boolean isExpired(ProducerEntry entry, long nowMs) {
        return entry.transactionFirstOffset() < 0
                && nowMs - entry.lastTimestampMs() >= settings.expirationMs();
    }

    // --- Budget ----------------------------------------------------------------------------------

    /// Sets whether the entries count toward the [ProducerBudget]; at first they do not. The owner
    /// must end the charge before it abandons the state.
    public synchronized void setCharged(boolean charged) {
        producers.setCharged(charged);
        if (!producers.isEmpty()) {
            // Loaded entries become idle too, even if no producer appends.
            producers.age(endOffset);
        }
    }

    /// Returns the estimated heap of the entries, by the ordinal of [EntryKind].
    public synchronized long[] bytesByKind() {
        return producers.bytesByKind(cutoffs());
    }

    /// Removes the longest idle entries of a kind, until about `keptBytes` of them remain. The
    /// caller holds the write lock, so event loops need not wait for the selection.
    public void expireEarly(EntryKind kind, long keptBytes) {
        ProducerTable.Remainder remainder = producers.without(kind, keptBytes, cutoffs());
        synchronized (this) {
            producers.retain(remainder);
        }
    }

    private synchronized AppendAges.Cutoffs cutoffs() {
        producers.age(endOffset);
        return producers.cutoffs();
    }

    // --- Snapshots -------------------------------------------------------------------------------

    public ProducerSnapshotFiles snapshots() {
        return snapshots;
    }

    /// Resets the state to the latest valid snapshot in `(logStartOffset, offset]`, or to empty.
    /// Snapshots outside that range and corrupt ones are deleted. The caller must then [#replay]
    /// the batches from [#endOffset] on.
    public void reload(long logStartOffset, long offset, long nowMs) throws IOException {
        snapshots.deleteAfter(offset);
        snapshots.deleteUpTo(logStartOffset);
        clear(offset);
        while (!snapshots.isEmpty()) {
            long newest = snapshots.latest();
            if (snapshots.decode(newest, entry -> load(entry, newest, nowMs))) {
                endOffset = newest;
                snapshotOffset = newest;
                snapshotUnforced = true;
                return;
            }
            clear(offset);
            log.warn("Deleting corrupt producer state snapshot {}", snapshots.path(newest));
            snapshots.delete(newest);
        }
        endOffset = logStartOffset;
        snapshotOffset = logStartOffset;
    }

    /// Restores the state from a clean shutdown.
    ///
    /// @param content the state in snapshot format, or null to read the snapshot file at `offset`
    /// @return false if the content is corrupt
    public boolean resume(byte @Nullable [] content, long offset, long nowMs) throws IOException {
        Consumer<ProducerEntry> load = entry -> load(entry, offset, nowMs);
        boolean isValid =
                content == null
                        ? snapshots.decode(offset, load)
                        : content.length == 0 || ProducerSnapshot.decode(content, load);
        if (!isValid) {
            clear(offset);
            return false;
        }
        endOffset = offset;
        snapshotOffset = snapshots.latest();
        return true;
    }

    /// Copies the producer state of `known`, which belongs to a log with the same records in
    /// another directory. The next snapshot persists the copied state.
    public void copyFrom(ProducerStates known) {
        synchronized (known) {
            synchronized (this) {
                producers.copyFrom(known.producers);
                copyVerificationsFrom(known);
                openTransactions = new TreeMap<>(known.openTransactions);
                unreplicatedEnds = new TreeMap<>(known.unreplicatedEnds);
                snapshotOffset = Math.min(snapshotOffset, endOffset - 1);
            }
        }
    }

    /// Copies only the verifications, which can still start after [#copyFrom].
    public void copyVerificationsFrom(ProducerStates known) {
        synchronized (known) {
            synchronized (this) {
                verifications =
                        known.verifications.isEmpty()
                                ? Map.of()
                                : new HashMap<>(known.verifications);
            }
        }
    }

    /// Returns the state in the form that [#resume] accepts.
    ///
    /// @return null if there are so many producers that they should be read from the snapshot at
    ///   [#endOffset]
    public byte @Nullable [] summary() {
        if (producers.isEmpty()) {
            return new byte[0];
        }
        return producers.size() > SUMMARIZED_MAX && snapshots.contains(endOffset)
                ? null
                : ProducerSnapshot.encode(producers.values());
    }

    /// @param offset the offset of the entry's snapshot
    private synchronized void load(ProducerEntry entry, long offset, long nowMs) {
        if (isExpired(entry, nowMs)) {
            return;
        }
        if (!entry.hasBatches()) {
            // A snapshot does not have the offsets of markers.
            entry.appendOffset(offset - 1);
        }
        producers.put(entry);
        if (entry.transactionFirstOffset() >= 0) {
            openTransactions.put(entry.transactionFirstOffset(), entry.producerId());
        }
    }

    /// @param offset the batches below it stay in the log
    private synchronized void clear(long offset) {
        producers.clear(offset, endOffset);
        endOffset = Math.min(endOffset, offset);
        openTransactions = new TreeMap<>();
        unreplicatedEnds = new TreeMap<>();
    }

    /// Clears all state and snapshots, for an empty log that starts at `offset`.
    public void restartAt(long offset) throws IOException {
        clear(0);
        snapshots.deleteUpTo(Long.MAX_VALUE);
        endOffset = offset;
        snapshotOffset = offset;
    }

    /// Updates the state for a new log start offset.
    public synchronized void logStartOffset(long offset) {
        highWatermark(offset);
        endOffset = Math.max(endOffset, offset);
    }

    /// Writes a snapshot as of [#endOffset], unless one exists.
    ///
    /// @param durably whether to sync the file before returning
    /// @return the file, or null if there was nothing to write
    public @Nullable Path snapshot(boolean durably) throws IOException {
        if (endOffset <= snapshotOffset) {
            return null;
        }
        Path file =
                snapshots.write(endOffset, ProducerSnapshot.encode(producers.values()), durably);
        snapshotOffset = endOffset;
        snapshotUnforced = !durably;
        return file;
    }

    /// Writes the snapshot for a clean shutdown, or syncs the existing one. Unlike [#snapshot],
    /// writes nothing for a log without producers and snapshots.
    public @Nullable Path snapshotAtEnd(boolean durably) throws IOException {
        if (lacksSnapshot()) {
            return snapshot(durably);
        }
        if (!durably || !hasUnforcedSnapshot()) {
            return null;
        }
        Path file = snapshots.force(snapshotOffset);
        snapshotUnforced = false;
        return file;
    }

    /// Whether a durable [#snapshotAtEnd] has anything to write or sync.
    public boolean isSnapshotDue() {
        return lacksSnapshot() || hasUnforcedSnapshot();
    }

    private boolean lacksSnapshot() {
        return endOffset > snapshotOffset && !(producers.isEmpty() && snapshots.isEmpty());
    }

    private boolean hasUnforcedSnapshot() {
        return snapshotUnforced && snapshots.contains(snapshotOffset);
    }

    /// Records that all written snapshots are durable.
    public void snapshotForced() {
        snapshotUnforced = false;
    }

    /// Deletes the snapshots above `offset`.
    public void deleteSnapshotsAfter(long offset) throws IOException {
        snapshots.deleteAfter(offset);
        snapshotOffset = Math.min(snapshotOffset, snapshots.latest());
    }
}
