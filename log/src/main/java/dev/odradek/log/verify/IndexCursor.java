package dev.odradek.log.verify;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// Reads the entries of an index file in order, and keeps the first problem found in it. The file
/// is open only while a block is read. A missing file has no entries, and neither do the zeros at
/// the end of one that Kafka has preallocated.
final class IndexCursor {
    private static final int BLOCK_ENTRIES = 4096;

    private final Disk disk;
    private final Disk.Access access;
    private final Path file;
    private final int entryBytes;
    private ByteBuffer block = ByteBuffer.allocate(0);
    // The position in the file after the block, and the size of the file, or -1 before any read.
    private long blockEnd;
    private long sizeBytes = -1;
    private @Nullable String problem;

    IndexCursor(Disk disk, Disk.Access access, Path file, int entryBytes) {
        this.disk = disk;
        this.access = access;
        this.file = file;
        this.entryBytes = entryBytes;
    }

    /// Returns the bytes of the next entry, valid until the next call, or null after the last one.
    @Nullable ByteBuffer next() throws IOException {
        boolean hasSkippedZeros = false;
        while (block.remaining() >= entryBytes || readBlock()) {
            boolean isFirst = blockEnd == block.remaining();
            ByteBuffer entry = block.slice(block.position(), entryBytes);
            block.position(block.position() + entryBytes);
            if (isZero(entry)) {
                hasSkippedZeros |= !isFirst;
            } else {
                check(!hasSkippedZeros, "has zeros between its entries");
                return entry;
            }
        }
        return null;
    }

    private boolean readBlock() throws IOException {
        if (sizeBytes >= 0 && sizeBytes - blockEnd < entryBytes) {
            return false;
        }
        try (DiskFile opened = disk.open(file, access)) {
            sizeBytes = opened.sizeBytes();
            check(sizeBytes % entryBytes == 0, "ends within an entry");
            int entries = Math.clamp((sizeBytes - blockEnd) / entryBytes, 0, BLOCK_ENTRIES);
            block = ByteBuffer.allocate(entries * entryBytes);
            if (entries > 0) {
                var tolerant = new TolerantFile(file, opened);
                blockEnd += tolerant.read(block, blockEnd);
                tolerant.faults().values().forEach(fault -> check(false, "has a " + fault));
            }
            return block.flip().hasRemaining();
        } catch (NoSuchFileException e) {
            sizeBytes = 0;
            return false;
        }
    }

    private static boolean isZero(ByteBuffer entry) {
        for (int i = 0; i < entry.limit(); i++) {
            if (entry.get(i) != 0) {
                return false;
            }
        }
        return true;
    }

    void check(boolean condition, String otherwise) {
        if (!condition && problem == null) {
            problem = otherwise;
        }
    }

    @Nullable String problem() {
        return problem;
    }
}
