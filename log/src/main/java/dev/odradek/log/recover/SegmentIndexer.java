package dev.odradek.log.recover;

import dev.odradek.base.disk.DiskFailureKind;
import dev.odradek.base.disk.FileLease;
import dev.odradek.log.index.AbortedTransaction;
import dev.odradek.log.producer.ProducerStates;
import dev.odradek.log.recover.RecoveryRequest.Trust;
import dev.odradek.log.segment.BatchFileScan;
import dev.odradek.log.segment.BatchFileScan.Header;
import dev.odradek.log.segment.DamagedRange;
import dev.odradek.log.segment.DamagedSegmentException;
import dev.odradek.log.segment.Segment;
import dev.odradek.log.segment.SegmentRecovery;
import dev.odradek.log.verify.BatchInspection;
import dev.odradek.log.verify.SegmentExtent;
import dev.odradek.log.verify.SegmentVisitor;
import dev.odradek.wire.record.RecordBatchView;
import java.io.IOException;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Rebuilds the indexes and the producer state from the segments that [LogRecovery] scans, in
/// order.
final class SegmentIndexer {
    private static final Logger log = LoggerFactory.getLogger(SegmentIndexer.class);
    // The number of bytes at the end of a segment whose CRCs are verified even if only the process
    // crashed, and the page cache survived. Larger than a single append under the default settings.
    private static final int TAIL_BYTES = 4 * 1024 * 1024;

    private final RecoveryRequest request;
    private final Trust trust;
    private final ProducerStates producers;
    private boolean isDiskFull;
    private long skippedBytes;

    SegmentIndexer(RecoveryRequest request, Trust trust, ProducerStates producers) {
        this.request = request;
        this.trust = trust;
        this.producers = producers;
    }

    /// Returns the total number of damaged bytes that were skipped and left in the segments.
    long skippedBytes() {
        return skippedBytes;
    }

    /// Rebuilds the indexes of a segment that a crash may have left incomplete, up to the place at
    /// which the log must be truncated.
    ///
    /// @param offsetBound an exclusive upper bound for the offsets in the segment
    /// @return that place, or null if no truncation is needed; see [CutSurvey#survey]
    @Nullable Cut indexUntilCut(
            Segment segment, long offsetBound, CutSurvey survey, List<Segment> later)
            throws IOException {
        var indexing = new Indexing(segment, offsetBound, _ -> {}, () -> false);
        FileLease lease = segment.file().lease();
        try {
            Cut cut =
                    survey.survey(
                            lease.file(),
                            segment.baseOffset(),
                            () -> later.stream().map(Segment::baseOffset).iterator(),
                            indexing);
            indexing.keepHiddenAborts(producers.endOffset());
            return cut;
        } finally {
            lease.release();
        }
    }

    /// Rebuilds the indexes of a flushed, closed segment. Damaged bytes are skipped and stay in the
    /// file.
    ///
    /// @param observer also receives the valid batches and the damaged ranges
    /// @param isCovered whether a later producer snapshot and the old transaction index make up for
    ///   the batches that are unreadable at the current position
    void indexAroundDamage(
            Segment segment,
            long nextBaseOffset,
            SegmentVisitor observer,
            BooleanSupplier isCovered)
            throws IOException {
        long endOffset = Math.min(nextBaseOffset, SegmentExtent.offsetBound(segment.baseOffset()));
        var indexing = new Indexing(segment, nextBaseOffset, observer, isCovered);
        new BatchInspection(
                        SegmentExtent.of(
                                segment.logFile(),
                                segment.baseOffset(),
                                endOffset,
                                indexing.fileBytes),
                        indexing)
                .finish(segment, CutSurvey.chunkBytes(trust));
        indexing.keepHiddenAborts(nextBaseOffset);
    }

    private final class Indexing implements SegmentVisitor {
        private final Segment segment;
        private final long fileBytes;
        private final long offsetBound;
        private final SegmentVisitor observer;
        private final BooleanSupplier isCovered;
        // The entries of the segment's transaction index from before the rebuild. They are read
        // when the first damage is found, and are null until then.
        private @Nullable List<AbortedTransaction> oldAborted;

        Indexing(
                Segment segment,
                long offsetBound,
                SegmentVisitor observer,
                BooleanSupplier isCovered)
                throws IOException {
            this.segment = segment;
            this.fileBytes = request.handles().disk().sizeBytes(segment.logFile());
            this.offsetBound = offsetBound;
            this.observer = observer;
            this.isCovered = isCovered;
        }

        /// Whether the CRC check of a batch can be skipped. That requires a crash of the process
        /// alone, and a batch that is not near the end of the file. The batch must also have no
        /// producer or continue its producer's sequence, because any other change of the producer
        /// state could come from a damaged header.
        @Override
        public boolean trusts(RecordBatchView header, int position) {
            return trust == Trust.PAGE_CACHE
                    && position < fileBytes - TAIL_BYTES
                    && producers.isContinuedBy(header);
        }

        @Override
        public @Nullable String problem(RecordBatchView batch, long expectedOffset) {
            return batch.baseOffset() > expectedOffset && batch.lastOffset() >= offsetBound
                    ? "wrong base offset " + batch.baseOffset()
                    : null;
        }

        @Override
        public void onBatch(BatchFileScan scan) throws IOException {
            segment.indexed(scan.batch(), request.segments().indexIntervalBytes());
            writeIndexBlocks(segment);
            observer.onBatch(scan);
            if (ProducerReplay.apply(scan.batch(), producers)
                    instanceof AbortedTransaction aborted) {
                segment.transactionIndex().append(aborted);
            }
        }

        @Override
        public void onDamage(DamagedRange range, @Nullable Header next) throws IOException {
            if (oldAborted == null) {
                oldAborted = SegmentRecovery.readOldAborted(segment);
            }
            var damage = new DamagedSegmentException(segment, range);
            if (isCovered.getAsBoolean()) {
                damage.report();
            } else {
                ProducerReplay.skip(damage, producers);
            }
            observer.onDamage(range, next);
            skippedBytes += range.sizeBytes();
            SegmentRecovery.skipDamage(segment, range.untilPosition());
        }

        /// Stops the scan once it has reached the segment's last possible offset. Invalid bytes
        /// after that, such as preallocated space, cannot contain records.
        @Override
        public boolean isDone() {
            return producers.endOffset() >= offsetBound;
        }

        void keepHiddenAborts(long untilOffset) throws IOException {
            if (oldAborted != null) {
                SegmentRecovery.keepAborted(segment, oldAborted, untilOffset);
            }
        }
    }

    /// Writes a segment's buffered index entries to its index files. A full disk does not stop
    /// recovery: the entries then stay on the heap.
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
