package dev.odradek.log.producer;

import dev.odradek.wire.record.BatchLayout;
import dev.odradek.wire.record.RecordBatchView;
import org.jspecify.annotations.Nullable;

/// The state of one producer in a log. Source: Kafka 4.3.1 ProducerStateEntry.
public final class ProducerEntry {
    /// The number of batches retained for duplicate detection. Kafka retains five, the most that a
    /// producer has in flight. Five is not always enough: while a batch is being retried, up to
    /// five newer batches can be appended, and the batch is retried again if the response to the
    /// retry is lost.
    static final int BATCHES_KEPT = 10;

    private static final int BASE_BYTES = 124;
    private static final int BATCH_BYTES = 36;

    /// The [#heapBytes] after the first batch.
    static final int FIRST_BYTES = BASE_BYTES + BATCH_BYTES;

    private final long producerId;
    // Oldest first. The array starts small, because most producers of a partition have one or two
    // batches.
    private SequenceRange[] batches;
    private int batchCount;
    private short epoch;
    private int coordinatorEpoch;
    private long lastTimestampMs;
    private long transactionFirstOffset;
    private long appendOffset = -1;

    /// Creates the entry of a producer that has written nothing yet.
    ProducerEntry(long producerId) {
        this(producerId, BatchLayout.NO_PRODUCER_EPOCH, -1, BatchLayout.NO_TIMESTAMP, -1);
    }

    ProducerEntry(
            long producerId,
            short epoch,
            int coordinatorEpoch,
            long lastTimestampMs,
            long transactionFirstOffset) {
        this.producerId = producerId;
        this.batches = new SequenceRange[1];
        this.epoch = epoch;
        this.coordinatorEpoch = coordinatorEpoch;
        this.lastTimestampMs = lastTimestampMs;
        this.transactionFirstOffset = transactionFirstOffset;
    }

    ProducerEntry copy() {
        var copy =
                new ProducerEntry(
                        producerId,
                        epoch,
                        coordinatorEpoch,
                        lastTimestampMs,
                        transactionFirstOffset);
        copy.batches = batches.clone();
        copy.batchCount = batchCount;
        copy.appendOffset = appendOffset;
        return copy;
    }

    public long producerId() {
        return producerId;
    }

    /// Returns the producer epoch, or -1 before the first batch.
    public short epoch() {
        return epoch;
    }

    /// Returns the epoch of the coordinator that wrote the last marker, or -1 before the first
    /// marker.
    public int coordinatorEpoch() {
        return coordinatorEpoch;
    }

    /// Returns the timestamp of the last batch or marker in epoch ms, or -1 before the first.
    public long lastTimestampMs() {
        return lastTimestampMs;
    }

    /// Returns the first offset of the open transaction, or -1 if no transaction is open.
    public long transactionFirstOffset() {
        return transactionFirstOffset;
    }

    /// Returns the sequence number of the last record in this epoch, or -1 if the epoch has no
    /// records.
    public int lastSequence() {
        return batchCount == 0 ? BatchLayout.NO_SEQUENCE : newest().lastSequence();
    }

    /// Returns the offset of the last record in this epoch, or -1 if the epoch has no records.
    public long lastOffset() {
        return batchCount == 0 ? -1 : newest().lastOffset();
    }

    /// Returns the offset of the last record or marker, or -1 if it is unknown.
    long appendOffset() {
        return appendOffset;
    }

    void appendOffset(long offset) {
        appendOffset = offset;
    }

    /// Estimates the heap, including the entry's place in a hash table. It changes only with the
    /// first few batches, so that later appends need not update the [ProducerBudget].
    int heapBytes() {
        return BASE_BYTES + BATCH_BYTES * batches.length;
    }

    /// Whether a data batch has the next sequence number, and neither begins nor leaves a
    /// transaction.
    boolean isContinuedBy(RecordBatchView batch) {
        boolean isInTransaction = transactionFirstOffset >= 0;
        boolean usesTransactions = isInTransaction || coordinatorEpoch >= 0;
        return batch.producerEpoch() == epoch
                && batch.baseSequence() == lastSequence() + 1
                && (batch.isTransactional() ? isInTransaction : !usesTransactions);
    }

    boolean hasOpenTransaction() {
        return transactionFirstOffset >= 0;
    }

    boolean hasBatches() {
        return batchCount > 0;
    }

    /// Returns the number of retained batches, at most [#BATCHES_KEPT].
    int batchCount() {
        return batchCount;
    }

    /// @param number 0 is the oldest
    SequenceRange batch(int number) {
        return batches[number];
    }

    @Nullable SequenceRange newestBatch() {
        return batchCount == 0 ? null : newest();
    }

    private SequenceRange newest() {
        return batches[batchCount - 1];
    }

    /// Returns the retained batch that `retry` repeats, or null.
    @Nullable SequenceRange duplicateOf(RecordBatchView retry) {
        if (retry.producerEpoch() == epoch) {
            for (int i = 0; i < batchCount; i++) {
                SequenceRange batch = batches[i];
                if (hasSameSequences(retry, batch) && !mayBeOfLaterProducer(retry, batch)) {
                    return batch;
                }
            }
        }
        return null;
    }

    /// Returns the newest batch, if it is in the open transaction and has the epoch and the
    /// sequence numbers of `batch`; otherwise null. If both also have the same records, the
    /// transaction is right whichever producer has sent `batch`.
    @Nullable SequenceRange newestOpenBatchLike(RecordBatchView batch) {
        SequenceRange newest = newestBatch();
        return newest != null
                        && batch.isTransactional()
                        && isInOpenTransaction(newest)
                        && batch.producerEpoch() == epoch
                        && hasSameSequences(batch, newest)
                ? newest
                : null;
    }

    private static boolean hasSameSequences(RecordBatchView batch, SequenceRange range) {
        return range.firstSequence() == batch.baseSequence()
                && range.lastSequence() == batch.lastSequence();
    }

    private boolean isInOpenTransaction(SequenceRange batch) {
        return transactionFirstOffset >= 0 && batch.lastOffset() >= transactionFirstOffset;
    }

    /// A coordinator that has lost records assigns epochs again, so a transactional batch with
    /// known sequence numbers may come from a later producer. Acknowledging it as a duplicate, as
    /// Kafka does, would drop its records. Rejecting a true retry only aborts its transaction.
    ///
    /// No producer retries a batch of an ended transaction. Within the open one, a later producer
    /// starts at sequence 0, and its records have other timestamps. Log append time overwrites the
    /// timestamps, so a match with the newest batch is then decided by comparing the records; see
    /// [#newestOpenBatchLike].
    private boolean mayBeOfLaterProducer(RecordBatchView retry, SequenceRange original) {
        boolean mayDiffer =
                retry.isLogAppendTime()
                        ? original.equals(newest())
                        : retry.maxTimestamp() != original.timestampMs();
        boolean startsAgain = retry.baseSequence() == 0 && mayDiffer;
        return retry.isTransactional() && (!isInOpenTransaction(original) || startsAgain);
    }

    void addBatch(short batchEpoch, SequenceRange batch) {
        epoch(batchEpoch);
        if (batchCount == BATCHES_KEPT) {
            System.arraycopy(batches, 1, batches, 0, BATCHES_KEPT - 1);
            batchCount--;
        } else if (batchCount == batches.length) {
            batches = java.util.Arrays.copyOf(batches, Math.min(BATCHES_KEPT, batchCount * 2));
        }
        batches[batchCount++] = batch;
        lastTimestampMs = batch.timestampMs();
        appendOffset = batch.lastOffset();
    }

    /// Prepends the batches of an earlier entry to this new entry, if both have the same epoch.
    void prependBatches(ProducerEntry earlier) {
        if (earlier.epoch != epoch) {
            return;
        }
        SequenceRange[] own = java.util.Arrays.copyOf(batches, batchCount);
        long timestampMs = lastTimestampMs;
        batches = earlier.batches;
        batchCount = earlier.batchCount;
        for (SequenceRange batch : own) {
            addBatch(epoch, batch);
        }
        lastTimestampMs = timestampMs;
    }

    void beginTransaction(long firstOffset) {
        transactionFirstOffset = firstOffset;
    }

    void endTransaction(short markerEpoch, int markerCoordinatorEpoch, long timestampMs) {
        epoch(markerEpoch);
        coordinatorEpoch = markerCoordinatorEpoch;
        transactionFirstOffset = -1;
        lastTimestampMs = timestampMs;
    }

    private void epoch(short newEpoch) {
        if (epoch != newEpoch) {
            batchCount = 0;
            epoch = newEpoch;
        }
    }

    @Override
    public String toString() {
        return "ProducerEntry("
                + producerId
                + ", epoch "
                + epoch
                + ", last sequence "
                + lastSequence()
                + ", transaction from "
                + transactionFirstOffset
                + ")";
    }
}
