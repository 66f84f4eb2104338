package dev.odradek.log.recover;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.DiskFile;
import dev.odradek.log.index.OffsetIndex;
import dev.odradek.log.segment.BatchFileScan;
import dev.odradek.log.segment.SegmentFiles;
import dev.odradek.log.segment.SegmentFiles.Kind;
import dev.odradek.wire.record.BatchLayout;
import dev.odradek.wire.record.RecordBatchView;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.NavigableSet;

/// Detects a segment whose offsets reach beyond the base offset of the next. This happens if a
/// partition directory is copied twice to the same place while the cleaner runs: the copy then has
/// both the cleaner's merged segment and the segments that it replaced.
public final class SegmentOverlap {
    private SegmentOverlap() {}

    /// The header fields that show whether a batch is the compacted version of another batch.
    private record Identity(
            long baseOffset,
            long nextOffset,
            long producerId,
            int baseSequence,
            int records,
            int crc,
            boolean hasDeleteHorizon) {
        static Identity of(RecordBatchView batch) {
            return new Identity(
                    batch.baseOffset(),
                    batch.nextOffset(),
                    batch.producerId(),
                    batch.baseSequence(),
                    batch.recordCount(),
                    batch.crc(),
                    (batch.attributes() & BatchLayout.DELETE_HORIZON_BIT) != 0);
        }

        boolean mayComeFrom(Identity original) {
            return baseOffset == original.baseOffset
                    && nextOffset == original.nextOffset
                    && producerId == original.producerId
                    && baseSequence == original.baseSequence
                    && (crc == original.crc || records < original.records || hasDeleteHorizon);
        }
    }

    /// Returns the offset up to which the segment at `baseOffset` overlaps and replaces the later
    /// ones, or the base offset of the next segment if it replaces none. A damaged segment replaces
    /// none. No CRC covers a batch's base offset, so if only one batch overlaps, the indexes and
    /// the later segments must confirm the overlap.
    ///
    /// @param later the base offsets of the later segments, at least one
    public static long replacedUntil(
            Disk disk, Path directory, long baseOffset, NavigableSet<Long> later)
            throws IOException {
        try (DiskFile file =
                        disk.open(
                                SegmentFiles.path(directory, baseOffset, Kind.LOG),
                                Disk.Access.READ);
                var scan = scan(file, 0, BatchFileScan.SCAN_CHUNK_BYTES)) {
            Identity last = null;
            int overlapping = 0;
            while (scan.nextVerified()
                    && (last == null || scan.batch().baseOffset() >= last.nextOffset())) {
                last = Identity.of(scan.batch());
                overlapping += last.nextOffset() > later.first() ? 1 : 0;
            }
            if (last == null || overlapping == 0 || scan.end() != BatchFileScan.End.COMPLETE) {
                return later.first();
            }
            boolean isConfirmed =
                    overlapping > 1
                            || (isIndexed(disk, directory, baseOffset, later.first())
                                    && fitsInto(disk, directory, later, last));
            return isConfirmed ? last.nextOffset() : later.first();
        }
    }

    /// Whether the later segments confirm that the cleaner produced the batch `merged` from them.
    /// The segment that covers its offsets must contain the original batch, or end before it
    /// because it was copied earlier. The latter does not count for the last segment, which the
    /// cleaner never merges.
    private static boolean fitsInto(
            Disk disk, Path directory, NavigableSet<Long> later, Identity merged)
            throws IOException {
        long baseOffset = later.headSet(merged.nextOffset()).last();
        try (DiskFile file =
                        disk.open(
                                SegmentFiles.path(directory, baseOffset, Kind.LOG),
                                Disk.Access.READ);
                var scan = scan(file, 0, BatchFileScan.LOOKUP_CHUNK_BYTES)) {
            while (scan.next()) {
                if (scan.batch().lastOffset() >= merged.baseOffset()) {
                    return merged.mayComeFrom(Identity.of(scan.batch()));
                }
            }
            return baseOffset < later.last();
        }
    }

    private static boolean isIndexed(
            Disk disk, Path directory, long baseOffset, long nextBaseOffset) throws IOException {
        Path times = SegmentFiles.path(directory, baseOffset, Kind.TIME_INDEX);
        Path offsets = SegmentFiles.path(directory, baseOffset, Kind.OFFSET_INDEX);
        return baseOffset
                        + Math.max(
                                intBeforeEnd(disk, times, Integer.BYTES),
                                intBeforeEnd(disk, offsets, OffsetIndex.ENTRY_BYTES))
                >= nextBaseOffset;
    }

    /// Returns the relative offset in the last entry of an index, or 0 if it has none.
    private static int intBeforeEnd(Disk disk, Path index, int bytes) throws IOException {
        var field = ByteBuffer.allocate(Integer.BYTES);
        if (disk.exists(index) && disk.sizeBytes(index) >= bytes) {
            try (DiskFile file = disk.open(index, Disk.Access.READ)) {
                file.read(field, file.sizeBytes() - bytes);
            }
        }
        return field.getInt(0);
    }

    /// Returns the position of the first batch from position `from` on that ends at or after
    /// `offset`, or -1 if there is none before the end or an invalid header.
    static int positionOf(Disk disk, Path segment, int from, long offset) throws IOException {
        try (DiskFile file = disk.open(segment, Disk.Access.READ);
                var scan = scan(file, from, BatchFileScan.LOOKUP_CHUNK_BYTES)) {
            while (scan.next()) {
                if (scan.batch().lastOffset() >= offset) {
                    return scan.position();
                }
            }
            return -1;
        }
    }

    private static BatchFileScan scan(DiskFile file, int from, int chunkBytes) throws IOException {
        int sizeBytes = Math.clamp(file.sizeBytes(), 0, Integer.MAX_VALUE);
        return new BatchFileScan(file, Math.clamp(from, 0, sizeBytes), sizeBytes, chunkBytes);
    }
}
