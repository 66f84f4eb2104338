package dev.odradek.log.compact;

import dev.odradek.log.segment.Segment;
import dev.odradek.wire.compress.DecompressionLimitException;
import dev.odradek.wire.compress.MalformedCompressionException;
import dev.odradek.wire.record.BatchLayout;
import dev.odradek.wire.record.LegacyBatches;
import dev.odradek.wire.record.LegacyRecord;
import dev.odradek.wire.record.MalformedBatchException;
import dev.odradek.wire.record.OversizedRecordException;
import dev.odradek.wire.record.RecordBatchView;
import dev.odradek.wire.record.RecordCursor;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Builds the offset map: reads the dirty part of a log and records the latest offset of each key,
/// until the end of that part or until the map is full. Records of aborted transactions are
/// skipped.
///
/// Source: Kafka 4.3.1 Cleaner.buildOffsetMap.
final class KeyScan implements AutoCloseable {
    private final CleaningPlan plan;
    private final OffsetMap map;
    private final KeyHash hash;
    private final int chunkBytes;
    private final CleaningStats stats;
    private final List<Segment> dirty;
    private final TransactionFilter transactions = new TransactionFilter();
    private final RecordCursor cursor;
    private @Nullable SegmentScan scan;
    private int segmentIndex;
    private long latestOffset = -1;
    private boolean done;

    KeyScan(CleaningPlan plan, OffsetMap map, KeyHash hash, int chunkBytes, CleaningStats stats)
            throws IOException {
        this.plan = plan;
        this.map = map;
        this.hash = hash;
        this.chunkBytes = chunkBytes;
        this.stats = stats;
        long from = plan.firstDirtyOffset();
        long until = plan.firstUncleanableOffset();
        this.dirty = plan.snapshot().between(from, until);
        this.cursor =
                new RecordCursor(
                        plan.rules().decompressedBytesMax(), plan.rules().recordBytesMax());
    }

    /// Reads about one chunk.
    ///
    /// @return false if there is nothing more to read
    boolean step() throws IOException {
        long until = stats.scannedBytes + chunkBytes;
        while (!done && stats.scannedBytes < until) {
            advance();
        }
        return !done;
    }

    private void advance() throws IOException {
        if (segmentIndex == dirty.size()) {
            done = true;
            return;
        }
        if (scan == null) {
            scan = SegmentScan.open(dirty.get(segmentIndex), plan.firstDirtyOffset(), chunkBytes);
        }
        if (!scan.next()) {
            scan.close();
            scan = null;
            segmentIndex++;
            // Advance to just before the next segment, because there may be an offset gap at the
            // end of this one.
            latestOffset =
                    segmentIndex < dirty.size()
                            ? dirty.get(segmentIndex).baseOffset() - 1
                            : plan.firstUncleanableOffset() - 1;
            return;
        }
        RecordBatchView batch = scan.batch();
        stats.scannedBytes += batch.sizeBytes();
        transactions.prepareFor(batch, plan.snapshot());
        try {
            done = !addBatch(batch);
        } catch (MalformedBatchException
                | MalformedCompressionException
                | DecompressionLimitException
                | OversizedRecordException e) {
            throw scan.unreadable(e);
        }
        if (!done && batch.lastOffset() >= plan.firstDirtyOffset()) {
            latestOffset = batch.lastOffset();
        }
    }

    /// @return false if the map filled up before the end of the batch
    private boolean addBatch(RecordBatchView batch) {
        if (batch.isControl()) {
            transactions.isObsoleteMarker(batch);
            return true;
        }
        return transactions.isAborted(batch) || addKeys(batch);
    }

    private boolean addKeys(RecordBatchView batch) {
        if (batch.magic() != BatchLayout.MAGIC) {
            return addLegacyKeys(batch);
        }
        cursor.open(batch);
        long before = batch.baseOffset() - 1;
        while (cursor.next()) {
            // A key mapped to an invalid offset could cause newer records to be removed.
            if (cursor.offset() <= before || cursor.offset() > batch.lastOffset()) {
                throw new MalformedBatchException(
                        cursor.position(),
                        "invalid offset %d after offset %d in a batch that ends at %d"
                                .formatted(cursor.offset(), before, batch.lastOffset()));
            }
            before = cursor.offset();
            if (cursor.hasKey()) {
                hash.hash(cursor.buffer(), cursor.keyAt(), cursor.keySizeBytes());
                if (!addKey(cursor.offset())) {
                    return false;
                }
            } else {
                stats.keylessRecords++;
            }
        }
        return true;
    }

    private boolean addLegacyKeys(RecordBatchView batch) {
        for (LegacyRecord record :
                LegacyBatches.records(
                        batch,
                        plan.rules().decompressedBytesMax(),
                        plan.rules().recordBytesMax())) {
            ByteBuf key = record.key();
            if (key != null) {
                hash.hash(key, key.readerIndex(), key.readableBytes());
                if (!addKey(record.offset())) {
                    return false;
                }
            }
        }
        return true;
    }

    private boolean addKey(long offset) {
        if (offset >= plan.firstDirtyOffset()) {
            if (map.isFull()) {
                return false;
            }
            map.put(hash, offset);
            latestOffset = offset;
        }
        return true;
    }

    /// Returns the last offset (inclusive) that the map covers.
    long latestOffset() {
        return latestOffset;
    }

    @Override
    public void close() {
        cursor.close();
        if (scan != null) {
            scan.close();
            scan = null;
        }
    }
}
