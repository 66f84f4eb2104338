package dev.odradek.log.segment;

import dev.odradek.base.check.Invariant;
import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.FileLease;
import dev.odradek.log.segment.SegmentFiles.Suffix;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The `.log` file of a [Segment]: creates, writes, syncs, renames and deletes it. Renames and
/// deletions include the index files. The segment tracks how many of the file's bytes are valid.
public final class BatchFile {
    private static final Logger log = LoggerFactory.getLogger(BatchFile.class);

    private static final int COPIED_BYTES_MAX = 4 << 20;

    private final SegmentPaths paths;
    private boolean isPreallocated;

    /// Whether creation of the file is deferred to the first write.
    private volatile boolean isDeferred;

    BatchFile(SegmentPaths paths) {
        this.paths = paths;
    }

    SegmentPaths paths() {
        return paths;
    }

    Disk disk() {
        return paths.handles().disk();
    }

    /// Leases the file, whether or not its segment is part of the log.
    public FileLease lease() throws IOException {
        return paths.handles().leaseExisting(paths.log());
    }

    /// Creates an empty file, after deleting any files that a crash left under the segment's names.
    public void create() throws IOException {
        paths.delete(paths.suffix());
        paths.handles().lease(paths.log()).release();
    }

    /// Defers creating the file until the first write. None of the segment's files may exist yet,
    /// and the segment must be the only one in its log until the file is created.
    public void createLater() {
        isDeferred = true;
    }

    /// Returns false from [#createLater] until the file is created.
    public boolean isCreated() {
        return !isDeferred;
    }

    /// Creates the file now if [#createLater] has deferred it.
    public void ensureCreated() throws IOException {
        if (isDeferred) {
            forgetHandles();
            paths.handles().lease(paths.log()).release();
            isDeferred = false;
        }
    }

    /// Preallocates disk space for future batches (`preallocate`), if the disk supports it. The
    /// file length still covers only its batches, so readers never see the reserved space.
    public void reserve(int bytes) {
        isPreallocated = disk().reserve(paths.log(), bytes);
        if (!isPreallocated) {
            log.debug("Could not preallocate space for {}", paths.log());
        }
    }

    /// Releases the reserved space after the first `sizeBytes`.
    void releaseReserve(int sizeBytes) {
        if (!isPreallocated) {
            return;
        }
        isPreallocated = false;
        try {
            disk().releaseReserve(paths.log(), sizeBytes);
        } catch (IOException e) {
            // No record is lost, and the space is freed when the segment is deleted.
            log.warn(
                    "Could not release the preallocated space of {}: {}",
                    paths.log(),
                    e.toString());
        }
    }

    /// Creates the file if necessary, and caches its path for the writes that follow.
    void prepareWrite() throws IOException {
        ensureCreated();
        paths.cacheLog();
    }

    /// Writes the readable bytes of `records` at `position`, without moving the buffer's indices.
    void write(ByteBuf records, int position) throws IOException {
        FileLease lease = lease();
        try {
            int index = records.readerIndex();
            int bytes = records.readableBytes();
            if (records.nioBufferCount() == 1) {
                lease.file().write(records.nioBuffer(index, bytes), position);
            } else {
                ByteBuffer[] parts = records.nioBuffers(index, bytes);
                lease.file().write(parts, position);
            }
        } finally {
            lease.release();
        }
    }

    /// @return the number of bytes removed
    long truncate(int sizeBytes) throws IOException {
        FileLease lease = lease();
        try {
            long cut = lease.file().sizeBytes() - sizeBytes;
            lease.file().truncate(sizeBytes);
            return cut;
        } finally {
            lease.release();
        }
    }

    /// Durably replaces the file with a copy, which shares no page with it. This spares a quiet log
    /// a small segment for each truncation.
    ///
    /// @return false if the file is large, or the copy has failed, as on a full disk
    boolean replaceIfSmall(int sizeBytes) throws IOException {
        if (sizeBytes > COPIED_BYTES_MAX) {
            return false;
        }
        Path file = paths.log();
        try {
            disk().stage(file, disk().read(file), true);
        } catch (IOException e) {
            log.debug("Failed to copy {}: {}", file, e.toString());
            disk().delete(Disk.staged(file));
            return false;
        }
        disk().rename(Disk.staged(file), file);
        paths.handles().invalidate(file);
        forceNames();
        return true;
    }

    /// Makes the batches and the length of the file durable.
    void force() throws IOException {
        FileLease lease = lease();
        try {
            lease.file().force(true);
        } finally {
            lease.release();
        }
    }

    /// Makes the directory entries of the segment's files durable.
    public void forceNames() throws IOException {
        disk().syncDirectory(paths.directory());
    }

    /// Whether the files have no temporary suffix.
    public boolean hasFinalNames() {
        return paths.suffix() == Suffix.NONE;
    }

    /// Renames the segment's files. A concurrent reader may fail to find a file, and finds it again
    /// once this method has returned. After a failure, each file may have either its old or its new
    /// name.
    public void changeSuffix(Suffix to) throws IOException {
        paths.rename(to);
    }

    /// Deletes the files of a cleaned segment that is not part of the log, under both temporary
    /// suffixes.
    public void deleteUnused() throws IOException {
        Invariant.check(paths.suffix() != Suffix.NONE, "%s is part of the log", paths.log());
        paths.delete(Suffix.SWAP);
        paths.delete(Suffix.CLEANED);
    }

    /// Sets the modification time, typically to that of the file that this one replaces.
    public void setLastModifiedMs(long wallMs) throws IOException {
        disk().lastModifiedMs(paths.log(), wallMs);
    }

    /// Closes the cached handles of the segment's files.
    public void forgetHandles() {
        paths.forgetHandles();
    }
}
