package dev.odradek.log.recover;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.DiskFailureKind;
import dev.odradek.base.disk.FileLease;
import dev.odradek.log.checkpoint.RollMark;
import dev.odradek.log.index.AbortedTransaction;
import dev.odradek.log.producer.ProducerStates;
import dev.odradek.log.recover.RecoveryRequest.Trust;
import dev.odradek.log.recover.RecoveryRules.Decision;
import dev.odradek.log.recover.RecoveryRules.Flushed;
import dev.odradek.log.recover.RecoveryRules.Following;
import dev.odradek.log.recover.RecoveryRules.Gap;
import dev.odradek.log.recover.RecoveryRules.InvalidBytes;
import dev.odradek.log.segment.BatchFileScan;
import dev.odradek.log.segment.BatchFileScan.Header;
import dev.odradek.log.segment.DamagedSegmentException;
import dev.odradek.log.segment.Segment;
import dev.odradek.log.segment.SegmentRecovery;
import dev.odradek.wire.record.BatchLayout;
import dev.odradek.wire.record.RecordBatchView;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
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
    private final long rolledFrom;
    private boolean foundOffsetGaps;
    private boolean isDiskFull;
    private long skippedBytes;

    /// @param rolledFrom the offset of the [RollMark]
    SegmentIndexer(
            RecoveryRequest request,
            Trust trust,
            RecoveryCheck check,
            ProducerStates producers,
            RecoveredEpochs epochs,
            long rolledFrom) {
        this.request = request;
        this.trust = trust;
        this.check = check;
        this.producers = producers;
        this.epochs = epochs;
        this.rolledFrom = rolledFrom;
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
        Cut cut = null;
        String reason = index(segment, scan, fileBytes, NO_NEXT);
        while (segment.sizeBytes() < fileBytes) {
            DamagedSegmentException damage = scan.damage();
            // A crash of the process alone leaves at most the beginning of a batch.
            boolean mayBeTorn = trust == Trust.FLUSHED || scan.end() == BatchFileScan.End.CUT_OFF;
            long offset = producers.endOffset();
            Header next =
                    scan.skipDamage(offset, offset + Integer.MAX_VALUE)
                            ? scan.headerAt(scan.nextPosition())
                            : null;
            long restBytes = fileBytes - segment.sizeBytes();
            Following following = following(next, later);
            Decision decision =
                    RecoveryRules.decide(
                            new InvalidBytes(
                                    flushedBefore(next),
                                    following,
                                    mayBeTorn,
                                    restBytes > BatchFileScan.DAMAGE_BYTES_MAX));
            if (decision != Decision.KEEP_AS_DAMAGED) {
                cut = cut(segment, restBytes, reason, later, decision, following);
                break;
            }
            oldAborted = oldAborted != null ? oldAborted : SegmentRecovery.readOldAborted(segment);
            ProducerReplay.skip(damage, producers);
            skipTo(segment, scan.nextPosition());
            producers.endOffset(Objects.requireNonNull(next).baseOffset());
            reason = index(segment, scan, fileBytes, NO_NEXT);
        }
        if (oldAborted != null) {
            SegmentRecovery.keepAborted(segment, oldAborted, producers.endOffset());
        }
        return cut != null || later.isEmpty() ? cut : cutAtGap(segment, later);
    }

    private Cut cut(
            Segment segment,
            long invalidBytes,
            String reason,
            List<Segment> later,
            Decision decision,
            Following following) {
        return new Cut(
                segment.logFile(),
                segment.sizeBytes(),
                invalidBytes,
                producers.endOffset(),
                reason,
                later.isEmpty() ? NO_NEXT : later.getFirst().baseOffset(),
                decision == Decision.CUT_AND_SAVE,
                following != Following.NOTHING);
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

    /// A power failure can lose whole batches at the end of one file yet keep a later file, whose
    /// records then do not continue the log.
    private @Nullable Cut cutAtGap(Segment segment, List<Segment> later) throws IOException {
        long nextBaseOffset = later.getFirst().baseOffset();
        if (producers.endOffset() >= nextBaseOffset) {
            return null;
        }
        boolean wasContiguous =
                check.isContiguous()
                        || (rolledFrom != RollMark.NONE && nextBaseOffset > rolledFrom);
        // A follower leaves a gap between segments if it does not fit into one.
        boolean mayBeCompacted =
                request.compacted()
                        || foundOffsetGaps
                        || nextBaseOffset - segment.baseOffset() > Integer.MAX_VALUE;
        Decision decision = RecoveryRules.decide(new Gap(wasContiguous, mayBeCompacted));
        String reason = "the next segment starts at offset " + nextBaseOffset;
        return decision == Decision.KEEP
                ? null
                : cut(segment, 0, reason, later, decision, following(null, later));
    }

    /// @param next the first valid batch after the invalid bytes, or null if the segment has none
    private Flushed flushedBefore(@Nullable Header next) {
        if (next != null && next.baseOffset() <= request.recoveryPoint()) {
            return Flushed.ALL;
        }
        return producers.endOffset() < request.recoveryPoint() ? Flushed.FIRST : Flushed.NONE;
    }

    private Following following(@Nullable Header next, List<Segment> later) throws IOException {
        if (next != null) {
            return check.keepsDamage() && epochs.agreesWith(next)
                    ? Following.REPAIRABLE_RECORDS
                    : Following.RECORDS;
        }
        return lastWithRecords(request.handles().disk(), later) < later.size()
                ? Following.RECORDS
                : Following.NOTHING;
    }

    /// Indexes a flushed, closed segment around any damage.
    ///
    /// @param hasLaterSnapshot whether a producer snapshot covers the damaged batches
    /// @param hasAbortIndex whether the transaction index still lists the aborts among them
    void indexAroundDamage(
            Segment segment, long nextBaseOffset, boolean hasLaterSnapshot, boolean hasAbortIndex)
            throws IOException {
        int fileBytes = (int) request.handles().disk().sizeBytes(segment.logFile());
        FileLease lease = request.handles().leaseExisting(segment.logFile());
        try (var scan = scan(segment, lease, fileBytes)) {
            index(segment, scan, fileBytes, nextBaseOffset);
            // Invalid bytes after the last offset, such as preallocated space, hide nothing.
            while (segment.sizeBytes() < fileBytes && producers.endOffset() < nextBaseOffset) {
                if (hasLaterSnapshot && (hasAbortIndex || !producers.hasOpenTransactions())) {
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
