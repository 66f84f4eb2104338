package dev.odradek.base.disk;

import dev.odradek.base.check.OwnedBy;
import java.util.BitSet;

/// The byte ranges of a file that were read since it was opened, or recently written. They are
/// assumed to be in memory if no system call can report residency. If that assumption is wrong, a
/// thread that should not block waits for the disk.
@OwnedBy("its own monitor")
final class LoadedRanges {
    private static final int CHUNK_BYTES = 128 * 1024;

    private final long writtenFrom;
    private final BitSet read = new BitSet();

    /// @param writtenFrom the current length of the file; all data after it is newly written
    LoadedRanges(long writtenFrom) {
        this.writtenFrom = writtenFrom;
    }

    synchronized void add(long position, long sizeBytes) {
        read.set(chunkIndex(position), chunkIndex(position + sizeBytes - 1) + 1);
    }

    synchronized boolean contains(long position, long sizeBytes) {
        long end = Math.min(position + sizeBytes, writtenFrom);
        return position >= end || read.nextClearBit(chunkIndex(position)) > chunkIndex(end - 1);
    }

    private static int chunkIndex(long position) {
        return (int) (position / CHUNK_BYTES);
    }
}
