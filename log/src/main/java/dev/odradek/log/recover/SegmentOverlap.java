package dev.odradek.log.recover;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.DiskFile;
import dev.odradek.log.index.OffsetIndex;
import dev.odradek.log.segment.BatchFileScan;
import dev.odradek.log.segment.SegmentFiles;
import dev.odradek.log.segment.SegmentFiles.Kind;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/// Recognizes a segment that reaches beyond the start of the next. A directory that is copied in
/// two passes has both the cleaner's merged segment and those that it replaces.
public final class SegmentOverlap {
    private SegmentOverlap() {}

    /// Returns the offset up to which a segment replaces the later ones, or `nextBaseOffset` if it
    /// replaces none. It must be intact. No CRC covers a base offset, so a single batch beyond the
    /// next segment's start also needs an index that confirms it.
    public static long replacedUntil(
            Disk disk, Path directory, long baseOffset, long nextBaseOffset) throws IOException {
        long distance = nextBaseOffset - baseOffset;
        boolean isIndexed =
                intBeforeEnd(
                                        disk,
                                        SegmentFiles.path(directory, baseOffset, Kind.TIME_INDEX),
                                        Integer.BYTES)
                                >= distance
                        || intBeforeEnd(
                                        disk,
                                        SegmentFiles.path(directory, baseOffset, Kind.OFFSET_INDEX),
                                        OffsetIndex.ENTRY_BYTES)
                                >= distance;
        return verifiedEnd(
                disk,
                SegmentFiles.path(directory, baseOffset, Kind.LOG),
                nextBaseOffset,
                isIndexed);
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

    private static long verifiedEnd(Disk disk, Path segment, long nextBaseOffset, boolean isIndexed)
            throws IOException {
        try (DiskFile file = disk.open(segment, Disk.Access.READ);
                var scan = scan(file, 0, BatchFileScan.SCAN_CHUNK_BYTES)) {
            long endOffset = 0;
            int witnesses = isIndexed ? 1 : 0;
            while (scan.nextVerified() && scan.batch().baseOffset() >= endOffset) {
                endOffset = scan.batch().nextOffset();
                witnesses += endOffset > nextBaseOffset ? 1 : 0;
            }
            return scan.end() == BatchFileScan.End.COMPLETE && witnesses > 1
                    ? endOffset
                    : nextBaseOffset;
        }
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
