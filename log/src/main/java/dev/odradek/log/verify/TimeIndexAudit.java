package dev.odradek.log.verify;

import dev.odradek.log.index.TimeIndex.Entry;
import dev.odradek.wire.record.RecordBatchView;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// Checks the two properties of a closed segment's time index on which results depend: no entry
/// lets a lookup skip a later timestamp, and the last entry, which retention uses, has the largest.
final class TimeIndexAudit implements BatchVisitor {
    private final IndexCursor cursor;
    private final long baseOffset;
    private @Nullable Entry pending;
    private Entry last = new Entry(-1, -1);
    private long maxTimestampMs = -1;

    TimeIndexAudit(IndexCursor cursor, long baseOffset) throws IOException {
        this.cursor = cursor;
        this.baseOffset = baseOffset;
        advance();
    }

    @Override
    public void onBatch(RecordBatchView batch, int position) throws IOException {
        while (pending instanceof Entry entry && entry.offset() <= batch.lastOffset()) {
            cursor.check(
                    entry.timestampMs() >= maxTimestampMs,
                    "has an entry that skips later timestamps");
            advance();
        }
        maxTimestampMs = Math.max(maxTimestampMs, batch.maxTimestamp());
    }

    private void advance() throws IOException {
        ByteBuffer bytes = cursor.next();
        pending = bytes == null ? null : new Entry(bytes.getLong(), baseOffset + bytes.getInt());
        if (pending instanceof Entry entry) {
            cursor.check(
                    entry.timestampMs() > last.timestampMs()
                            && entry.offset() >= Math.max(baseOffset, last.offset()),
                    "has entries that are out of order");
            last = entry;
        }
    }

    /// @return the offset of the last entry, or -1
    long finish() throws IOException {
        cursor.check(pending == null, "has entries beyond the last batch");
        while (pending != null) {
            advance();
        }
        cursor.check(
                Math.max(0, last.timestampMs()) == Math.max(0, maxTimestampMs),
                "does not end with the largest timestamp");
        return last.offset();
    }
}
