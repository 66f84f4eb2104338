package dev.odradek.log.verify;

import dev.odradek.base.disk.Disk;
import dev.odradek.log.index.OffsetIndex;
import dev.odradek.log.index.TimeIndex;
import dev.odradek.log.index.TransactionIndex;
import dev.odradek.log.segment.SegmentFiles.Kind;
import dev.odradek.wire.record.RecordBatchView;
import java.io.IOException;
import java.util.EnumMap;
import java.util.Map;

/// Compares the three indexes of a closed segment with its batches.
final class IndexAudits implements BatchVisitor {
    private final Map<Kind, IndexCursor> cursors = new EnumMap<>(Kind.class);
    private final Disk disk;
    private final Disk.Access access;
    private final SegmentExtent segment;
    private final long logStartOffset;
    private final OffsetIndexAudit offsets;
    private final TimeIndexAudit times;
    private final AbortIndexAudit aborts;

    /// @param isCompacted whether the producer snapshot may list transactions that the cleaner has
    ///   removed
    IndexAudits(
            Disk disk,
            Disk.Access access,
            SegmentExtent segment,
            boolean isCompacted,
            long logStartOffset)
            throws IOException {
        this.disk = disk;
        this.access = access;
        this.segment = segment;
        this.logStartOffset = logStartOffset;
        long baseOffset = segment.baseOffset();
        TransactionTracker open =
                isCompacted || baseOffset < logStartOffset
                        ? null
                        : TransactionTracker.ofSnapshot(
                                disk, segment.file(Kind.PRODUCER_SNAPSHOT), baseOffset);
        this.offsets =
                new OffsetIndexAudit(
                        cursor(Kind.OFFSET_INDEX, OffsetIndex.ENTRY_BYTES), baseOffset);
        this.times = new TimeIndexAudit(cursor(Kind.TIME_INDEX, TimeIndex.ENTRY_BYTES), baseOffset);
        this.aborts =
                new AbortIndexAudit(
                        cursor(Kind.TRANSACTION_INDEX, TransactionIndex.ENTRY_BYTES),
                        open == null ? new TransactionTracker() : open,
                        _ -> {});
    }

    private IndexCursor cursor(Kind kind, int entryBytes) {
        var cursor = new IndexCursor(disk, access, segment.file(kind), entryBytes);
        cursors.put(kind, cursor);
        return cursor;
    }

    @Override
    public void onBatch(RecordBatchView batch, int position) throws IOException {
        offsets.onBatch(batch, position);
        times.onBatch(batch, position);
        // A restart forgets a transaction whose records are all deleted, so its abort has no entry.
        if (batch.isControl() || batch.lastOffset() >= logStartOffset) {
            aborts.onBatch(batch, position);
        }
    }

    /// Ends the audits.
    ///
    /// @param nextOffset the offset after the last batch
    /// @return whether an index lists a later batch, which would fit into the segment
    boolean finish(long nextOffset) throws IOException {
        aborts.finish();
        long byOffset = offsets.finish(nextOffset);
        long byTime = times.finish();
        return (byOffset >= nextOffset && byOffset < segment.endOffset())
                || (byTime >= nextOffset && byTime < segment.endOffset());
    }

    Map<Kind, String> problems() {
        Map<Kind, String> problems = new EnumMap<>(Kind.class);
        cursors.forEach((kind, cursor) -> {
            if (cursor.problem() instanceof String problem) {
                problems.put(kind, problem);
            }
        });
        return problems;
    }
}
