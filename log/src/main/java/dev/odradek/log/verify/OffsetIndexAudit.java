package dev.odradek.log.verify;

import dev.odradek.log.index.OffsetIndex.Entry;
import dev.odradek.wire.record.BatchLayout;
import dev.odradek.wire.record.RecordBatchView;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// Checks that each entry of an offset index points to the start of a batch. Kafka may index
/// several batches at once, so the entry's offset may be that of a later batch.
final class OffsetIndexAudit implements BatchVisitor {
    private final IndexCursor cursor;
    private final long baseOffset;
    private @Nullable Entry pending;
    private long lastOffset = -1;

    OffsetIndexAudit(IndexCursor cursor, long baseOffset) throws IOException {
        this.cursor = cursor;
        this.baseOffset = baseOffset;
        advance();
    }

    @Override
    public void onBatch(RecordBatchView batch, int position) throws IOException {
        while (pending instanceof Entry entry && entry.position() <= position) {
            boolean reachesBatch =
                    entry.offset() >= batch.lastOffset() || batch.magic() != BatchLayout.MAGIC;
            cursor.check(
                    entry.position() == position && reachesBatch,
                    "has an entry that matches no batch");
            advance();
        }
    }

    private void advance() throws IOException {
        ByteBuffer bytes = cursor.next();
        pending = bytes == null ? null : new Entry(baseOffset + bytes.getInt(), bytes.getInt());
        if (pending instanceof Entry entry) {
            cursor.check(entry.offset() > lastOffset, "has entries that are out of order");
            lastOffset = entry.offset();
        }
    }

    /// @param nextOffset the offset after the last batch
    /// @return the offset of the last entry, or -1
    long finish(long nextOffset) throws IOException {
        cursor.check(
                pending == null && lastOffset < nextOffset, "has entries beyond the last batch");
        while (pending != null) {
            advance();
        }
        return lastOffset;
    }
}
