package dev.odradek.log.segment;

import dev.odradek.base.disk.FileLease;
import dev.odradek.log.index.CorruptIndexException;
import dev.odradek.log.index.OffsetIndex;
import dev.odradek.log.index.TimeIndex;
import dev.odradek.wire.record.BatchLayout;
import dev.odradek.wire.record.RecordBatchView;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Segment searches that start at an index entry and scan the batch headers from there.
final class BatchSearch {
    private static final Logger log = LoggerFactory.getLogger(BatchSearch.class);

    /// The number of index entries that a search tries before it gives up on the index.
    private static final int ENTRIES_MAX = 16;

    private BatchSearch() {}

    /// See [Segment#find].
    ///
    /// @param mayBeEnd whether `offset` may be the end of the log, where it is no sign of a gap
    ///   that no batch is found
    static @Nullable BatchPosition find(
            Segment segment, FileLease lease, long offset, int until, boolean mayBeEnd)
            throws IOException {
        OffsetIndex.Entry entry = segment.offsetIndex().floor(offset);
        int from = segment.isDamaged() ? segment.damage().intactFrom(offset) : 0;
        if (from > until || (entry.position() >= until && entry.position() < segment.sizeBytes())) {
            return null;
        }
        // If an entry and its batch disagree, either may be damaged. An earlier entry decides.
        for (int tried = 0; tried < ENTRIES_MAX && entry.position() > from; tried++) {
            try (var scan = scan(segment, lease, entry.position(), until)) {
                if (scan.next() && scan.batch().lastOffset() <= entry.offset()) {
                    // Kafka may index several batches at once, under the offset of the last.
                    boolean isExact = scan.batch().lastOffset() == entry.offset();
                    BatchPosition found = find(scan, offset, mayBeEnd);
                    boolean isGap = found == null || found.baseOffset() > offset;
                    if (!isGap || isExact || (tried > 0 && !scan.hasEndedEarly())) {
                        scan.checkIntact();
                        return found;
                    }
                }
            }
            entry = segment.offsetIndex().floor(entry.offset() - 1);
        }
        if (entry.position() > from) {
            log.warn(
                    "Offset index {} points to the wrong position {} for offset {}; scanning"
                            + " the segment from its start",
                    segment.offsetIndex().file(),
                    entry.position(),
                    entry.offset());
        }
        try (var scan = scan(segment, lease, from, until)) {
            BatchPosition found = scan.next() ? find(scan, offset, mayBeEnd) : null;
            scan.checkIntact();
            return found;
        }
    }

    private static @Nullable BatchPosition find(BatchFileScan scan, long offset, boolean mayBeEnd)
            throws IOException {
        do {
            if (scan.batch().lastOffset() >= offset) {
                return current(scan);
            }
        } while (scan.next());
        if (!mayBeEnd) {
            scan.verifyGapAtEnd();
        }
        return null;
    }

    /// See [Segment#truncationPosition].
    static int truncationPosition(Segment segment, FileLease lease, long offset)
            throws IOException {
        try {
            BatchPosition first = segment.find(lease, offset, segment.sizeBytes());
            return first == null ? segment.sizeBytes() : first.position();
        } catch (DamagedSegmentException e) {
            // A repair cannot help here, because the leader does not have the divergent records.
            if (!isBoundary(segment, lease, offset, e.position())) {
                throw e;
            }
            log.warn("The truncation to offset {} removes damage: {}", offset, e.getMessage());
            return e.position();
        }
    }

    /// See [Segment#intactEndOffset].
    static long intactEndOffset(Segment segment, FileLease lease) throws IOException {
        long endOffset = segment.baseOffset();
        try (var scan = scan(segment, lease, 0, segment.sizeBytes())) {
            while (scan.nextVerified()) {
                endOffset = scan.batch().nextOffset();
            }
        }
        return endOffset;
    }

    /// Whether the records below `offset` provably end at `position`.
    private static boolean isBoundary(Segment segment, FileLease lease, long offset, int position)
            throws IOException {
        if (position == 0) {
            return offset == segment.baseOffset();
        }
        BatchPosition previous = segment.find(lease, offset - 1, position);
        if (previous == null || previous.lastOffset() >= offset) {
            return false;
        }
        try (var scan = scan(segment, lease, previous.position(), position)) {
            return scan.nextVerified() && scan.nextPosition() == position;
        }
    }

    /// See [Segment#findLast].
    static @Nullable BatchPosition findLast(Segment segment, FileLease lease, int from, int until)
            throws IOException {
        OffsetIndex index = segment.offsetIndex();
        long beyond = index.offsetAtOrAfterPosition(until);
        // The last indexed batch in the range may be incomplete, so start at the entry before it.
        OffsetIndex.Entry entry =
                index.floor(index.floor(beyond < 0 ? Long.MAX_VALUE : beyond - 1).offset() - 1);
        if (entry.position() > from && entry.position() < until) {
            try (var scan = scan(segment, lease, entry.position(), until)) {
                if (scan.next() && scan.batch().lastOffset() <= entry.offset()) {
                    return last(scan);
                }
            }
        }
        try (var scan = scan(segment, lease, from, until)) {
            return scan.next() ? last(scan) : null;
        }
    }

    private static BatchPosition last(BatchFileScan scan) throws IOException {
        BatchPosition last;
        do {
            last = current(scan);
        } while (scan.next());
        return last;
    }

    private static BatchPosition current(BatchFileScan scan) {
        RecordBatchView batch = scan.batch();
        return new BatchPosition(
                scan.position(), batch.sizeBytes(), batch.baseOffset(), batch.lastOffset());
    }

    /// See [Segment#verifyHeaders].
    static int verifyHeaders(Segment segment, FileLease lease, int from, int bytes, long endOffset)
            throws IOException {
        try (var scan = scan(segment, lease, from, segment.sizeBytes())) {
            while (scan.nextPosition() - from < bytes && scan.next()) {
                segment.checkBelow(scan.position(), scan.batch().lastOffset(), endOffset);
            }
            scan.checkIntact();
            return bytes;
        } catch (DamagedSegmentException e) {
            if (e.position() == from) {
                throw e;
            }
            return e.position() - from;
        }
    }

    /// See [Segment#readNextOffset].
    static long nextOffset(Segment segment) throws IOException {
        long next = segment.baseOffset();
        OffsetIndex.Entry entry = segment.offsetIndex().floor(Long.MAX_VALUE);
        FileLease lease = segment.file().lease();
        try (var scan = scan(segment, lease, entry.position(), segment.sizeBytes())) {
            boolean entryMatches = true;
            while (scan.next()) {
                next = scan.batch().nextOffset();
                entryMatches &=
                        scan.position() != entry.position()
                                || entry.position() == 0
                                || scan.batch().lastOffset() <= entry.offset();
            }
            if (!entryMatches || scan.end() != BatchFileScan.End.COMPLETE) {
                throw new CorruptIndexException(
                        segment.offsetIndex().file(),
                        "does not match its segment: the scan from its last entry ended at byte "
                                + scan.nextPosition()
                                + " ("
                                + scan.end()
                                + ")");
            }
        } finally {
            lease.release();
        }
        return next;
    }

    /// Returns the largest timestamp, by scanning from the last entry of the time index.
    static TimeIndex.Entry maxTimestamp(Segment segment, FileLease lease) throws IOException {
        TimeIndex.Entry max = segment.timeIndex().last();
        int from =
                Math.min(segment.offsetIndex().floor(max.offset()).position(), segment.sizeBytes());
        try (var scan = scan(segment, lease, from, segment.sizeBytes())) {
            while (scan.next()) {
                if (scan.batch().maxTimestamp() > max.timestampMs()) {
                    max =
                            new TimeIndex.Entry(
                                    scan.batch().maxTimestamp(), scan.batch().lastOffset());
                }
            }
        }
        return max;
    }

    /// Whether a batch before the position `until` has records, but no timestamp.
    static boolean hasUntimedBatch(Segment segment, FileLease lease, int until) throws IOException {
        try (var scan = segment.scan(lease, 0, until, BatchFileScan.SCAN_CHUNK_BYTES)) {
            while (scan.next()) {
                if (isUntimed(scan.batch())) {
                    return true;
                }
            }
        }
        return false;
    }

    static boolean isUntimed(RecordBatchView batch) {
        return batch.maxTimestamp() < 0
                && (batch.magic() != BatchLayout.MAGIC || batch.recordCount() > 0);
    }

    private static BatchFileScan scan(Segment segment, FileLease lease, int from, int until) {
        return segment.scan(lease, from, until, BatchFileScan.LOOKUP_CHUNK_BYTES);
    }
}
