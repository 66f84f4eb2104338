package dev.odradek.log.verify;

import dev.odradek.base.disk.Disk;
import dev.odradek.log.index.AbortedTransaction;
import dev.odradek.log.index.TransactionIndex;
import dev.odradek.log.segment.BatchFileScan;
import dev.odradek.log.verify.TransactionTracker.Start;
import dev.odradek.wire.record.ControlRecordType;
import dev.odradek.wire.record.ControlRecords;
import dev.odradek.wire.record.RecordBatchView;
import dev.odradek.wire.record.RecordCursor;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// Checks a transaction index against the markers of its segment, and derives the correct entries.
/// It keeps an entry that fits its marker, because the entry may be the only trace of records that
/// were compacted or deleted.
public final class AbortIndexAudit implements BatchVisitor {
    /// Receives the entries that the index should have, in order.
    @FunctionalInterface
    public interface Corrected {
        void add(AbortedTransaction entry) throws IOException;
    }

    private final IndexCursor cursor;
    private final TransactionTracker transactions;
    private final Corrected corrected;
    private @Nullable AbortedTransaction pending;

    /// @param transactions the state at the base offset, as far as it is known; modified
    public AbortIndexAudit(
            Disk disk, Path index, TransactionTracker transactions, Corrected corrected)
            throws IOException {
        this(
                new IndexCursor(disk, Disk.Access.READ, index, TransactionIndex.ENTRY_BYTES),
                transactions,
                corrected);
    }

    AbortIndexAudit(IndexCursor cursor, TransactionTracker transactions, Corrected corrected)
            throws IOException {
        this.cursor = cursor;
        this.transactions = transactions;
        this.corrected = corrected;
        advance();
    }

    /// Whether a batch is the marker of an aborted transaction.
    public static boolean isAbort(RecordBatchView batch) {
        if (!batch.isControl()
                || !batch.isTransactional()
                || batch.sizeBytes() > BatchFileScan.SCAN_CHUNK_BYTES) {
            return false;
        }
        try (var records = new RecordCursor(BatchFileScan.SCAN_CHUNK_BYTES)) {
            return records.open(batch).next()
                    && ControlRecords.typeOf(records) == ControlRecordType.ABORT;
        }
    }

    @Override
    public void onBatch(RecordBatchView batch, int position) throws IOException {
        if (!isAbort(batch)) {
            transactions.apply(batch);
            return;
        }
        long producerId = batch.producerId();
        long markerOffset = batch.lastOffset();
        Start start = transactions.startOf(producerId);
        transactions.apply(batch);
        long stableOffset = transactions.firstOffsetOr(markerOffset + 1);
        AbortedTransaction entry = take(markerOffset);
        if (entry != null
                && entry.producerId() == producerId
                && entry.firstOffset() < markerOffset
                && start.admits(entry.firstOffset())) {
            // A search for aborted transactions would stop too early at a higher stable offset.
            cursor.check(
                    entry.lastStableOffset() <= stableOffset, "has a wrong last stable offset");
            stableOffset = Math.min(stableOffset, entry.lastStableOffset());
            corrected.add(
                    new AbortedTransaction(
                            producerId, entry.firstOffset(), markerOffset, stableOffset));
        } else if (start.isOpen()) {
            cursor.check(false, "lacks the transaction that was aborted at offset " + markerOffset);
            corrected.add(
                    new AbortedTransaction(producerId, start.latest(), markerOffset, stableOffset));
        } else {
            cursor.check(
                    entry == null, "has a wrong entry for the marker at offset " + markerOffset);
        }
    }

    private @Nullable AbortedTransaction take(long markerOffset) throws IOException {
        while (pending instanceof AbortedTransaction entry && entry.lastOffset() <= markerOffset) {
            advance();
            if (entry.lastOffset() == markerOffset) {
                return entry;
            }
            cursor.check(false, "has an entry without a marker");
        }
        return null;
    }

    private void advance() throws IOException {
        pending = null;
        while (pending == null && cursor.next() instanceof ByteBuffer bytes) {
            pending = TransactionIndex.decode(bytes, 0);
            cursor.check(pending != null, "has an entry of an unknown version");
        }
    }

    void finish() {
        cursor.check(pending == null, "has an entry without a marker");
    }
}
