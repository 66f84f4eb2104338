package dev.odradek.broker.console.records;

import dev.odradek.broker.client.AbortedBatches;
import dev.odradek.broker.fetch.DamageTag;
import dev.odradek.wire.codec.BufferedRecords;
import dev.odradek.wire.message.FetchResponse.PartitionData;
import dev.odradek.wire.record.BatchLayout;
import dev.odradek.wire.record.BatchScanner;
import dev.odradek.wire.record.RecordBatchView;
import io.netty.buffer.ByteBuf;
import java.util.Arrays;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/// The batches that one fetch returned for a partition, accessible in any order.
final class BrowsedBatches {
    private static final int INITIAL_CAPACITY = 16;

    private final ByteBuf bytes;
    private final long fetchOffset;
    private final boolean isCommitted;
    private final RecordBatchView view = new RecordBatchView();
    private final BitSet aborted = new BitSet();

    /// The index in `bytes` at which each batch starts, followed by the end of the last one.
    private int[] starts = new int[INITIAL_CAPACITY];

    private int count;

    /// The offsets of the only batch, if it is withheld, or begins with an invalid length or magic.
    private @Nullable OffsetRange unframed;

    /// @param isCommitted whether the fetch had the isolation level `read_committed`
    BrowsedBatches(PartitionData data, long fetchOffset, boolean isCommitted) {
        this.bytes = BufferedRecords.bufferOf(data.records());
        this.fetchOffset = fetchOffset;
        this.isCommitted = isCommitted;
        DamageTag damage = DamageTag.find(data);
        if (damage == null) {
            index(new AbortedBatches(data.abortedTransactions()));
        } else {
            unframed = new OffsetRange(damage.fromOffset(), damage.untilOffset());
            addBatchEndingAt(0);
        }
    }

    /// Whether a result has batches to read, or names the damage that has failed it.
    static boolean isUsable(PartitionData data) {
        return data.errorCode() == 0 || DamageTag.find(data) != null;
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
        if (count == 0 && scanner.end() == BatchScanner.End.MALFORMED) {
            addBatchEndingAt(bytes.writerIndex());
            unframed = unframedOffsets();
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

    /// Whether the leader has named damaged offsets instead of sending them. They count as one
    /// batch without bytes.
    boolean isWithheld() {
        return unframed != null && sizeBytes(0) == 0;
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
        return unframed != null
                ? unframed.from()
                : bytes.getLong(starts[index] + BatchLayout.BASE_OFFSET_AT);
    }

    /// The offset after a batch. It is greater than the fetch offset even if the batch is damaged,
    /// so that a scan always advances.
    long endOffset(int index) {
        long end = unframed != null ? unframed.until() : batch(index).nextOffset();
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
