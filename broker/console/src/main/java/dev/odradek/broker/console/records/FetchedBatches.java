package dev.odradek.broker.console.records;

import dev.odradek.broker.client.AbortedBatches;
import dev.odradek.wire.codec.BufferedRecords;
import dev.odradek.wire.message.FetchResponse.PartitionData;
import dev.odradek.wire.record.BatchLayout;
import dev.odradek.wire.record.BatchScanner;
import dev.odradek.wire.record.RecordBatchView;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.Arrays;
import java.util.BitSet;

/// The batches that one fetch returned for a partition, accessible in any order.
final class FetchedBatches {
    private static final int INITIAL_CAPACITY = 16;

    private final ByteBuf bytes;
    private final long fetchOffset;
    private final boolean isCommitted;
    private final RecordBatchView view = new RecordBatchView();
    private final BitSet aborted = new BitSet();

    /// The index in `bytes` at which each batch starts, followed by the end of the last one.
    private int[] starts = new int[INITIAL_CAPACITY];

    private int count;

    /// Whether the bytes begin with an invalid length or magic. They then count as one batch.
    private boolean isUnframed;

    /// @param isCommitted whether the fetch had the isolation level `read_committed`
    FetchedBatches(PartitionData data, long fetchOffset, boolean isCommitted) {
        this.bytes =
                data.records() instanceof BufferedRecords(ByteBuf records)
                        ? records
                        : Unpooled.EMPTY_BUFFER;
        this.fetchOffset = fetchOffset;
        this.isCommitted = isCommitted;
        index(new AbortedBatches(data.abortedTransactions()));
    }

    private void index(AbortedBatches filter) {
        starts[0] = bytes.readerIndex();
        var scanner = new BatchScanner().over(bytes);
        while (scanner.next()) {
            RecordBatchView batch = scanner.batch();
            aborted.set(count, filter.isNextAborted(batch));
            addBatchEndingAt(batch.endAt());
        }
        // Unframed bytes after some batches are the start of the next fetch.
        isUnframed = count == 0 && scanner.end() == BatchScanner.End.MALFORMED;
        if (isUnframed) {
            addBatchEndingAt(bytes.writerIndex());
        }
    }

    private void addBatchEndingAt(int endAt) {
        if (++count == starts.length) {
            starts = Arrays.copyOf(starts, 2 * count);
        }
        starts[count] = endAt;
    }

    int count() {
        return count;
    }

    /// Returns a view that is valid until the next call to this object.
    ///
    /// @throws MalformedBatchException if the length or the magic is invalid
    RecordBatchView batch(int index) {
        return view.wrap(bytes, starts[index]);
    }

    int sizeBytes(int index) {
        return starts[index + 1] - starts[index];
    }

    ByteBuf slice(int index) {
        return bytes.slice(starts[index], sizeBytes(index));
    }

    /// The offset in the header of a batch, which its checksum does not cover.
    long baseOffset(int index) {
        return isUnframed
                ? unframedOffsets().from()
                : bytes.getLong(starts[index] + BatchLayout.BASE_OFFSET_AT);
    }

    /// The offset after a batch. It is greater than the fetch offset even if the batch is damaged,
    /// so that a scan always advances.
    long endOffset(int index) {
        long end = isUnframed ? unframedOffsets().until() : batch(index).nextOffset();
        if (index + 1 < count) {
            // A damaged batch may claim the offsets of its successors.
            end = Math.min(end, baseOffset(index + 1));
        }
        return Math.max(end, fetchOffset + 1);
    }

    /// Returns the offsets in the header of unframed bytes if they are plausible. They usually are,
    /// because the leader has located the bytes by them.
    private OffsetRange unframedOffsets() {
        if (sizeBytes(0) >= BatchLayout.HEADER_BYTES) {
            long base = bytes.getLong(starts[0] + BatchLayout.BASE_OFFSET_AT);
            long last = base + bytes.getInt(starts[0] + BatchLayout.LAST_OFFSET_DELTA_AT);
            if (base >= 0 && base <= fetchOffset && fetchOffset <= last) {
                return new OffsetRange(base, last + 1);
            }
        }
        return new OffsetRange(fetchOffset, fetchOffset + 1);
    }

    TransactionOutcome outcome(int index) {
        if (aborted.get(index)) {
            return TransactionOutcome.ABORTED;
        }
        return isCommitted || !batch(index).isTransactional()
                ? TransactionOutcome.VISIBLE
                : TransactionOutcome.UNKNOWN;
    }
}
