package dev.odradek.log.segment;

import dev.odradek.base.disk.FileLease;
import dev.odradek.log.index.CorruptIndexException;
import dev.odradek.log.index.OffsetIndex;
import dev.odradek.log.index.TimeIndex;
import dev.odradek.wire.record.RecordBatchView;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Segment searches that start at an index entry and scan the batch headers from there.
final class BatchSearch {
    private static final Logger log = LoggerFactory.getLogger(BatchSearch.class);

    private BatchSearch() {}

    /// See [Segment#find].
    static @Nullable BatchPosition find(Segment segment, FileLease lease, long offset, int until)
            throws IOException {
        OffsetIndex.Entry entry = segment.offsetIndex().floor(offset);
        if (entry.position() >= until && entry.position() < segment.sizeBytes()) {
            return null;
        }
        if (entry.position() > 0) {
            try (var scan = scan(lease, entry.position(), until)) {
                boolean isBatch = scan.next() && scan.batch().lastOffset() <= entry.offset();
                BatchPosition found = isBatch ? find(scan, offset) : null;
                if (found != null || (isBatch && scan.end() == BatchFileScan.End.COMPLETE)) {
                    return found;
                }
            }
            log.warn(
                    "Offset index {} points to the wrong position {} for offset {}; scanning"
                            + " the segment from its start",
                    segment.offsetIndex().file(),
                    entry.position(),
                    entry.offset());
        }
        try (var scan = scan(lease, 0, until)) {
            return scan.next() ? find(scan, offset) : null;
        }
    }

    private static @Nullable BatchPosition find(BatchFileScan scan, long offset)
            throws IOException {
        do {
            RecordBatchView batch = scan.batch();
            if (batch.lastOffset() >= offset) {
                return new BatchPosition(
                        scan.position(), batch.sizeBytes(), batch.baseOffset(), batch.lastOffset());
            }
        } while (scan.next());
        return null;
    }

    /// See [Segment#readNextOffset].
    static long nextOffset(Segment segment) throws IOException {
        long next = segment.baseOffset();
        OffsetIndex.Entry entry = segment.offsetIndex().floor(Long.MAX_VALUE);
        FileLease lease = segment.file().lease();
        try (var scan = scan(lease, entry.position(), segment.sizeBytes())) {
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
        try (var scan = scan(lease, from, segment.sizeBytes())) {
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

    private static BatchFileScan scan(FileLease lease, int from, int until) {
        return new BatchFileScan(lease.file(), from, until, BatchFileScan.LOOKUP_CHUNK_BYTES);
    }
}
