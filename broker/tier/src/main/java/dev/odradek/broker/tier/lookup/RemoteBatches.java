package dev.odradek.broker.tier.lookup;

import dev.odradek.broker.tier.read.RemoteIndexes;
import dev.odradek.broker.tier.store.SegmentStore;
import dev.odradek.broker.tier.store.StoreException;
import dev.odradek.broker.tier.store.StoreException.Kind;
import dev.odradek.log.remote.RemoteSegment;
import dev.odradek.log.segment.BatchFileScan;
import dev.odradek.wire.record.BatchLayout;
import dev.odradek.wire.record.MalformedBatchException;
import dev.odradek.wire.record.RecordBatchView;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Iterates over the batches of a remote segment that overlap a range of offsets, and verifies
/// their checksums. Most lookups end within a few batches, so the downloads start small and grow.
///
/// Not thread-safe. Blocks on the store.
final class RemoteBatches {
    private static final int FIRST_RANGE_BYTES = 64 * 1024;
    private static final int RANGE_BYTES_MAX = 4 * 1024 * 1024;

    private final Source source;
    private final RemoteSegment segment;
    private final long firstOffset;
    private final long lastOffset;
    private final RecordBatchView batch = new RecordBatchView();
    private final ByteBuf buffer = Unpooled.buffer(0);
    // The position in the segment of the buffer's first readable byte, or -1 before the first read.
    private int position = -1;
    private int rangeBytes = FIRST_RANGE_BYTES;

    /// The access of one lookup to remote storage.
    ///
    /// @param isAbandoned ends a scan before its next download
    record Source(SegmentStore store, RemoteIndexes indexes, BooleanSupplier isAbandoned) {}

    /// @param lastOffset inclusive
    RemoteBatches(Source source, RemoteSegment segment, long firstOffset, long lastOffset) {
        this.source = source;
        this.segment = segment;
        this.firstOffset = firstOffset;
        this.lastOffset = lastOffset;
    }

    /// Returns the next batch, which is valid until the next call, or null at the end of the range
    /// or if the lookup was abandoned.
    @Nullable RecordBatchView next() throws StoreException {
        if (firstOffset > lastOffset) {
            return null;
        }
        boolean hasBatch = position < 0 ? readFirst() : read();
        while (hasBatch && batch.lastOffset() < firstOffset) {
            hasBatch = read();
        }
        return hasBatch && batch.baseOffset() <= lastOffset ? batch : null;
    }

    /// Reads the batch that the offset index points to, or the first batch if the index is wrong.
    private boolean readFirst() throws StoreException {
        position = source.indexes().position(segment, firstOffset);
        if (position == 0) {
            return read();
        }
        try {
            if (read() && batch.baseOffset() <= firstOffset) {
                return true;
            }
        } catch (StoreException e) {
            // If the segment is damaged, and not its index, the scan from the start reports that.
            if (e.kind() != Kind.DAMAGED) {
                throw e;
            }
        }
        source.indexes().invalidate(segment);
        buffer.clear();
        position = 0;
        return read();
    }

    private boolean read() throws StoreException {
        int remaining = segment.sizeBytes() - position;
        if (remaining <= 0 || !fill(Math.min(remaining, BatchLayout.HEADER_BYTES))) {
            return false;
        }
        try {
            batch.wrapHeader(buffer, buffer.readerIndex());
        } catch (MalformedBatchException e) {
            throw damaged(e.getMessage());
        }
        int sizeBytes = batch.sizeBytes();
        if (batch.baseOffset() < segment.startOffset()
                || batch.lastOffset() > segment.endOffset()
                || sizeBytes > remaining) {
            throw damaged("the batch exceeds the offsets or the size of the segment");
        }
        // The checksum does not cover the length, which could otherwise exhaust the heap.
        if (sizeBytes > BatchFileScan.WHOLE_BYTES_MAX) {
            throw damaged(
                    "the batch has %d bytes, which exceeds the maximum of %d"
                            .formatted(sizeBytes, BatchFileScan.WHOLE_BYTES_MAX));
        }
        if (!fill(sizeBytes)) {
            return false;
        }
        if (!batch.wrap(buffer, buffer.readerIndex()).isCrcValid()) {
            throw damaged("the batch has an invalid CRC");
        }
        buffer.skipBytes(sizeBytes);
        position += sizeBytes;
        return true;
    }

    /// Downloads until `sizeBytes` bytes are readable.
    ///
    /// @return false if the lookup was abandoned
    private boolean fill(int sizeBytes) throws StoreException {
        while (buffer.readableBytes() < sizeBytes) {
            if (source.isAbandoned().getAsBoolean()) {
                return false;
            }
            int from = position + buffer.readableBytes();
            long alignment = source.store().alignmentBytes(segment);
            long until = Math.ceilDiv((long) from + rangeBytes, alignment) * alignment;
            int length = (int) (Math.min(until, segment.sizeBytes()) - from);
            source.store()
                    .read(segment, from, length, buffer.discardReadBytes().ensureWritable(length));
            rangeBytes = Math.min(4 * rangeBytes, RANGE_BYTES_MAX);
        }
        return true;
    }

    private StoreException damaged(@Nullable String detail) {
        return new StoreException(
                Kind.DAMAGED,
                "Remote %s is damaged at position %d: %s".formatted(segment, position, detail));
    }
}
