package dev.odradek.log.recover;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.DiskFailureKind;
import dev.odradek.base.disk.FileLease;
import dev.odradek.log.index.AbortedTransaction;
import dev.odradek.log.producer.ProducerStates;
import dev.odradek.log.recover.RecoveryRequest.Trust;
import dev.odradek.log.segment.BatchFileScan;
import dev.odradek.log.segment.BatchFileScan.Header;
import dev.odradek.log.segment.DamagedSegmentException;
import dev.odradek.log.segment.Segment;
import dev.odradek.log.segment.SegmentRecovery;
import dev.odradek.wire.record.BatchLayout;
import dev.odradek.wire.record.RecordBatchView;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Scans the segments that [LogRecovery] does not trust, in order, and rebuilds their indexes, the
/// producer state and the leader epochs from the valid batches.
final class SegmentIndexer {
    private static final Logger log = LoggerFactory.getLogger(LogRecovery.class);
    // The number of bytes at the end of a segment whose CRCs are verified even if the page cache is
    // trusted. Larger than a single append under the default settings.
    private static final int TAIL_BYTES = 4 * 1024 * 1024;

    private static final long NO_NEXT = Long.MAX_VALUE;

    private final RecoveryRequest request;
    private final Trust trust;
    private final RecoveryCheck check;
    private final ProducerStates producers;
    private final RecoveredEpochs epochs;
    private boolean foundOffsetGaps;
    private boolean isDiskFull;
    private long skippedBytes;

    SegmentIndexer(
            RecoveryRequest request,
            Trust trust,
            RecoveryCheck check,
            ProducerStates producers,
            RecoveredEpochs epochs) {
        this.request = request;
        this.trust = trust;
        this.check = check;
        this.producers = producers;
        this.epochs = epochs;
    }

    /// Returns the size of the damage that has stayed in the segments.
    long skippedBytes() {
        return skippedBytes;
    }

    /// Indexes a segment at which the log may end.
    ///
    /// @param later the following segments
    /// @return null if the log continues after the segment, or ends with its last byte
    @Nullable Cut indexUntilCut(Segment segment, List<Segment> later) throws IOException {
        FileLease lease = request.handles().leaseExisting(segment.logFile());
        try {
            long fileBytes = lease.file().sizeBytes();
            try (var scan = scan(segment, lease, fileBytes)) {
                return indexUntilCut(segment, scan, fileBytes, later);
            }
        } finally {
            lease.release();
        }
    }

    private @Nullable Cut indexUntilCut(
            Segment segment, BatchFileScan scan, long fileBytes, List<Segment> later)
            throws IOException {
        List<AbortedTransaction> oldAborted = null;
        boolean hasLaterBatch = false;
        boolean mayBeTorn = true;
        String reason = index(segment, scan, fileBytes, NO_NEXT);
        while (segment.sizeBytes() < fileBytes) {
            DamagedSegmentException damage = scan.damage();
            // A crash of the process alone leaves at most the beginning of a batch.
            mayBeTorn = trust == Trust.FLUSHED || scan.end() == BatchFileScan.End.CUT_OFF;
            long offset = producers.endOffset();
            hasLaterBatch = scan.skipDamage(offset, offset + Integer.MAX_VALUE);
            Header next = hasLaterBatch ? scan.headerAt(scan.nextPosition()) : null;
            if (next == null || !isRepairableUpTo(next, mayBeTorn)) {
                break;
            }
            oldAborted = oldAborted != null ? oldAborted : SegmentRecovery.readOldAborted(segment);
            ProducerReplay.skip(damage, producers);
            skipTo(segment, scan.nextPosition());
            producers.endOffset(next.baseOffset());
            reason = index(segment, scan, fileBytes, NO_NEXT);
        }
        if (oldAborted != null) {
            SegmentRecovery.keepAborted(segment, oldAborted, producers.endOffset());
        }
        boolean isWhole = segment.sizeBytes() == fileBytes;
        if (isWhole && (later.isEmpty() || !hasGapBefore(segment, later.getFirst()))) {
            return null;
        }
        long nextBaseOffset = later.isEmpty() ? NO_NEXT : later.getFirst().baseOffset();
        return new Cut(
                segment.logFile(),
                segment.sizeBytes(),
                fileBytes - segment.sizeBytes(),
                producers.endOffset(),
                isWhole ? "the next segment starts at offset " + nextBaseOffset : reason,
                nextBaseOffset,
                mayBeTorn,
                (hasLaterBatch && !isWhole)
                        || lastWithRecords(request.handles().disk(), later) < later.size());
    }

    /// Returns the index of the last segment with records, or the number of segments if all are
    /// empty.
    static int lastWithRecords(Disk disk, List<Segment> segments) throws IOException {
        for (int i = segments.size() - 1; i >= 0; i--) {
            if (disk.sizeBytes(segments.get(i).logFile()) > 0) {
                return i;
            }
        }
        return segments.size();
    }

    /// Whether batches are missing between a segment and the next. A power failure can lose whole
    /// batches at the end of one file yet keep a later file, whose records then do not continue the
    /// log. Compaction also leaves gaps, so a gap is ignored if there is any sign of compaction. It
    /// is also ignored if the two base offsets are further apart than one segment can span.
    private boolean hasGapBefore(Segment segment, Segment next) {
        return !request.compacted()
                && !foundOffsetGaps
                && producers.endOffset() < next.baseOffset()
                && next.baseOffset() - segment.baseOffset() <= Integer.MAX_VALUE;
    }

    /// Whether the invalid bytes before a valid batch stay in the log. The batches after them may
    /// be the only intact copies. A repair needs the leader epochs of the lost batches.
    private boolean isRepairableUpTo(Header next, boolean mayBeTorn) {
        return check.keepsDamage()
                && (!mayBeTorn || next.baseOffset() <= request.recoveryPoint())
                && epochs.agreesWith(next);
    }

    /// Indexes a flushed, closed segment around any damage.
    ///
    /// @param hasLaterSnapshot whether a producer snapshot covers the damaged batches
    void indexAroundDamage(Segment segment, long nextBaseOffset, boolean hasLaterSnapshot)
            throws IOException {
        int fileBytes = (int) request.handles().disk().sizeBytes(segment.logFile());
        FileLease lease = request.handles().leaseExisting(segment.logFile());
        try (var scan = scan(segment, lease, fileBytes)) {
            index(segment, scan, fileBytes, nextBaseOffset);
            // Invalid bytes after the last offset, such as preallocated space, hide nothing.
            while (segment.sizeBytes() < fileBytes && producers.endOffset() < nextBaseOffset) {
                if (hasLaterSnapshot) {
                    scan.damage().report();
                } else {
                    ProducerReplay.skip(scan.damage(), producers);
                }
                boolean hasLaterBatch = scan.skipDamage(producers.endOffset(), nextBaseOffset);
                skipTo(segment, hasLaterBatch ? scan.nextPosition() : fileBytes);
                index(segment, scan, fileBytes, nextBaseOffset);
            }
        } finally {
            lease.release();
        }
    }

    private void skipTo(Segment segment, int position) {
        skippedBytes += position - segment.sizeBytes();
        SegmentRecovery.skipDamage(segment, position);
    }

    private BatchFileScan scan(Segment segment, FileLease lease, long fileBytes) {
        return segment.scan(
                lease,
                0,
                (int) Math.min(Integer.MAX_VALUE, fileBytes),
                trust == Trust.PAGE_CACHE
                        ? BatchFileScan.LOOKUP_CHUNK_BYTES
                        : BatchFileScan.SCAN_CHUNK_BYTES);
    }

    /// Indexes batches until one is invalid.
    ///
    /// @param untilOffset the first offset that cannot be in the segment
    /// @return the reason why the scan stopped
    private String index(Segment segment, BatchFileScan scan, long fileBytes, long untilOffset)
            throws IOException {
        long trustedUntil = trust == Trust.PAGE_CACHE ? fileBytes - TAIL_BYTES : 0;
        long previousOffset = producers.endOffset() - 1;
        while (scan.nextPosition() < trustedUntil ? nextTrusted(scan) : scan.nextWhole()) {
            RecordBatchView batch = scan.batch();
            String problem =
                    batch.lastOffset() < untilOffset
                                    && segment.offsetIndex().canAppend(batch.lastOffset())
                            ? check.problem(batch, previousOffset + 1)
                            : "offset " + batch.lastOffset() + " after " + previousOffset;
            if (problem != null) {
                scan.reject();
                return problem;
            }
            foundOffsetGaps |=
                    batch.magic() != BatchLayout.MAGIC
                            || batch.baseOffset() != previousOffset + 1
                            || batch.recordCount() != batch.lastOffsetDelta() + 1;
            previousOffset = batch.lastOffset();
            segment.indexed(batch, request.segments().indexIntervalBytes());
            writeIndexBlocks(segment);
            epochs.onBatch(scan);
            if (!scan.isWhole()) {
                producers.endOffset(batch.nextOffset());
            } else if (ProducerReplay.apply(batch, producers)
                    instanceof AbortedTransaction aborted) {
                segment.transactionIndex().append(aborted);
            }
        }
        return scan.end().toString();
    }

    /// Advances without reading the records, unless the header would change the state of a producer
    /// in a way that damage could too.
    private boolean nextTrusted(BatchFileScan scan) throws IOException {
        return scan.next() && (producers.isContinuedBy(scan.batch()) || scan.verify());
    }

    /// Writes the pending index blocks. A full disk does not stop recovery: the entries then stay
    /// on the heap.
    private void writeIndexBlocks(Segment segment) throws IOException {
        if (isDiskFull) {
            return;
        }
        try {
            segment.indexes().writeBlocks();
        } catch (IOException e) {
            if (DiskFailureKind.of(e) != DiskFailureKind.FULL) {
                throw e;
            }
            isDiskFull = true;
            log.warn(
                    "Failed to write the indexes of {} because the disk is full, keeping them"
                            + " in memory: {}",
                    segment.logFile(),
                    e.toString());
        }
    }
}
