package dev.odradek.log.compact;

import dev.odradek.log.index.AbortedTransaction;
import dev.odradek.log.segment.Segment;
import dev.odradek.wire.compress.DecompressionLimitException;
import dev.odradek.wire.compress.MalformedCompressionException;
import dev.odradek.wire.record.MalformedBatchException;
import dev.odradek.wire.record.OversizedRecordException;
import dev.odradek.wire.record.RecordBatchView;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Copies the retained records of a group of segments into one new segment, and builds its indexes.
///
/// Batches can grow, because they are compressed again at the default level, converted from an old
/// format, or given a delete horizon. Output that exceeds the maximum size of a segment continues
/// in another one (KAFKA-20036).
final class GroupRewrite implements AutoCloseable {
    private final CleaningPlan plan;
    private final List<Segment> group;
    private final BatchFilter filter;
    private final TransactionFilter transactions;
    private final int chunkBytes;
    private final int outputBytesMax;
    private final CleaningStats stats;
    private final long legacyHorizonMs;
    private final List<Segment> outputs = new ArrayList<>();
    private final ByteBuf output;
    private final RecordBatchView written = new RecordBatchView();
    private @Nullable SegmentScan scan;
    private Segment cleaned;
    // The offset after the last batch of `cleaned`.
    private long nextOffset;
    private int segmentIndex;
    private boolean handedOver;

    /// @param legacyHorizonMs tombstones of magic 0 and 1 are kept in segments modified after this
    ///   time
    GroupRewrite(
            CleaningPlan plan,
            List<Segment> group,
            BatchFilter filter,
            TransactionFilter transactions,
            long legacyHorizonMs,
            CleanerLimits limits,
            CleaningStats stats)
            throws IOException {
        this.plan = plan;
        this.group = group;
        this.filter = filter;
        this.transactions = transactions;
        this.chunkBytes = limits.chunkBytes();
        this.outputBytesMax = limits.outputBytesMax();
        this.stats = stats;
        this.legacyHorizonMs = legacyHorizonMs;
        this.cleaned = plan.log().newCleaned(group.getFirst().baseOffset());
        outputs.add(cleaned);
        this.output = PooledByteBufAllocator.DEFAULT.directBuffer(chunkBytes, Integer.MAX_VALUE);
    }

    /// Copies about one chunk.
    ///
    /// @return false if nothing is left to copy
    boolean step() throws IOException {
        long until = stats.readBytes + chunkBytes;
        while (stats.readBytes < until) {
            if (scan == null && !openNext()) {
                flush(output.writerIndex());
                return false;
            }
            copyNext();
        }
        return true;
    }

    private boolean openNext() throws IOException {
        if (segmentIndex == group.size()) {
            return false;
        }
        Segment segment = group.get(segmentIndex++);
        filter.keepLegacyTombstones(segment.lastModifiedMs() > legacyHorizonMs);
        scan = SegmentScan.open(segment, segment.baseOffset(), chunkBytes);
        stats.segmentsRead++;
        return true;
    }

    private void copyNext() throws IOException {
        SegmentScan from = scan;
        if (from == null) {
            return;
        }
        if (!from.next()) {
            from.close();
            scan = null;
            return;
        }
        RecordBatchView batch = from.batch();
        stats.readBytes += batch.sizeBytes();
        transactions.prepareFor(batch, plan.snapshot());
        int writtenBefore = output.writerIndex();
        try {
            filter.filter(batch, output);
        } catch (MalformedBatchException
                | MalformedCompressionException
                | DecompressionLimitException
                | OversizedRecordException e) {
            throw from.unreadable(e);
        }
        if (output.writerIndex() > writtenBefore) {
            makeRoom(batch, writtenBefore);
        }
        AbortedTransaction aborted = batch.isControl() ? transactions.keptAborted() : null;
        if (aborted != null) {
            cleaned.transactionIndex().append(aborted);
        }
        if (output.writerIndex() >= chunkBytes) {
            flush(output.writerIndex());
        }
    }

    /// Starts another segment if the last batch of the buffer does not fit into the current one.
    ///
    /// @param batch the original of that batch
    /// @param at its index in the buffer
    private void makeRoom(RecordBatchView batch, int at) throws IOException {
        long bytes = cleaned.sizeBytes();
        if (bytes + output.writerIndex() > outputBytesMax && bytes + at > 0) {
            flush(at);
            // Recovery finds the segments that a swap replaces by the offsets that it covers, so
            // there must be no gap between the outputs.
            cleaned = plan.log().continueCleaned(nextOffset);
            outputs.add(cleaned);
        }
        if (!cleaned.offsetIndex().canAppend(batch.lastOffset())) {
            throw new UncleanableLogException(
                    "offset "
                            + batch.lastOffset()
                            + " is too far from base offset "
                            + cleaned.baseOffset()
                            + " to fit in one segment");
        }
    }

    /// Writes the batches before the index `until`, and removes them from the buffer.
    private void flush(int until) throws IOException {
        if (until == 0) {
            return;
        }
        cleaned.write(output.slice(0, until));
        for (int at = 0; at < until; at = written.endAt()) {
            written.wrap(output, at);
            cleaned.indexed(written, plan.rules().segments().indexIntervalBytes());
            nextOffset = written.nextOffset();
        }
        cleaned.indexes().writeBlocks();
        stats.writtenBytes += until;
        output.readerIndex(until).discardReadBytes();
    }

    /// Seals and syncs the new segments.
    ///
    /// @return the segments, still under their `.cleaned` names
    List<Segment> finish() throws IOException {
        for (Segment each : outputs) {
            each.seal();
            each.force();
            each.file().setLastModifiedMs(group.getLast().lastModifiedMs());
        }
        cleaned.file().forceNames();
        stats.segmentsWritten += outputs.size();
        return List.copyOf(outputs);
    }

    List<Segment> group() {
        return group;
    }

    /// Sets whether the log owns the new segments. If not, [#close] deletes them.
    void handedOver(boolean ownedByLog) {
        handedOver = ownedByLog;
    }

    @Override
    public void close() throws IOException {
        if (scan != null) {
            scan.close();
            scan = null;
        }
        output.release();
        try {
            if (!handedOver) {
                for (Segment each : outputs) {
                    each.file().deleteUnused();
                }
            }
        } finally {
            plan.log().endRewrite();
        }
    }
}
