package dev.odradek.broker.net.response;

import static java.util.Objects.requireNonNull;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.disk.DiskFile;
import dev.odradek.base.disk.FileLease;
import dev.odradek.log.FileRecords;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.io.EOFException;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// A range of a file that holds records of a response. It is sent in chunks, in order.
///
/// ```
/// position               nextPosition       end
///    |  written to the channel | not yet     |
/// ```
@OwnedBy("the connection's event loop")
public final class FileRangeSender {
    /// The minimum size of a range for which sendfile is cheaper than reading into a buffer and
    /// writing it.
    public static final int MIN_SENDFILE_BYTES = 32 * 1024;

    /// The maximum size of one write to the channel. It is small enough that data found in the page
    /// cache is still there when it is sent.
    static final int CHUNK_BYTES = 256 * 1024;

    private final FileRecords records;
    private final boolean isShort;
    private final long end;
    private long nextPosition;
    // The file position at which a worker thread last loaded data from disk. The chunk at this
    // position is sent without checking the page cache, which ensures progress even if that check
    // always fails.
    private long loadedAt = -1;
    // The reference count: one for this object, plus one for each chunk that the channel holds.
    private int references = 1;

    /// @param records ownership passes to this object
    FileRangeSender(FileRecords records) {
        this.records = records;
        this.isShort = records.sizeBytes() < MIN_SENDFILE_BYTES;
        this.nextPosition = records.position();
        this.end = nextPosition + records.sizeBytes();
    }

    FileLease lease() {
        return records.lease();
    }

    /// See [FileRecords#onDiskError]. Called on a worker thread.
    void onDiskError(IOException error) {
        records.onDiskError(error);
    }

    /// Returns the file position of the next chunk.
    long nextPosition() {
        return nextPosition;
    }

    /// Returns the number of bytes that have not been handed to the channel yet.
    long remainingBytes() {
        return end - nextPosition;
    }

    /// Whether the range is long enough that the client will probably also fetch the records that
    /// follow it.
    boolean isLong() {
        return !isShort;
    }

    /// Records that the next chunk has just been loaded into the page cache.
    void loaded() {
        loadedAt = nextPosition;
    }

    /// Returns the maximum size of the next chunk.
    int nextBytes() {
        return (int) Math.min(CHUNK_BYTES, end - nextPosition);
    }

    /// Whether chunks are copied into buffers instead of being sent from the file, even if the
    /// channel supports that.
    boolean isCopied() {
        return isShort || records.lease().file().channel() == null;
    }

    /// Reads the next `bytes` bytes. Returns null if that would block on the disk.
    ///
    /// @throws IOException if they cannot be read
    @Nullable ByteBuf nextCopy(ByteBufAllocator allocator, int bytes) throws IOException {
        ByteBuf chunk =
                nextPosition == loadedAt ? read(allocator, bytes) : readResident(allocator, bytes);
        if (chunk == null) {
            return null;
        }
        if (isTruncated()) {
            chunk.release();
            throw truncation();
        }
        nextPosition += bytes;
        return chunk;
    }

    /// See [FileRecords#isTruncated]. The size of the response has already been sent, so the only
    /// way to withdraw the records is to close the connection.
    boolean isTruncated() {
        return records.isTruncated();
    }

    IOException truncation() {
        return new IOException(
                records.lease().file().path()
                        + " was truncated while it was being sent; the client will fetch again");
    }

    /// Returns the next chunk for `sendfile`, or null if sending it would block on the disk.
    @Nullable RecordsRegion nextRegion() throws IOException {
        int bytes = nextBytes();
        DiskFile file = records.lease().file();
        if (nextPosition != loadedAt && !file.isResident(nextPosition, bytes)) {
            return null;
        }
        records.onZeroCopy();
        references++;
        var chunk = new RecordsRegion(requireNonNull(file.channel()), this, nextPosition, bytes);
        nextPosition += bytes;
        return chunk;
    }

    private @Nullable ByteBuf readResident(ByteBufAllocator allocator, int size)
            throws IOException {
        ByteBuf bytes = allocator.directBuffer(size, size);
        boolean isRead = false;
        try {
            isRead =
                    records.lease()
                            .file()
                            .readResident(bytes.internalNioBuffer(0, size), nextPosition);
            return isRead ? bytes.writerIndex(size) : null;
        } finally {
            if (!isRead) {
                bytes.release();
            }
        }
    }

    /// Releases one reference. Releasing the last reference releases the records.
    void release() {
        references--;
        if (references == 0) {
            records.release();
        }
    }

    private ByteBuf read(ByteBufAllocator allocator, int size) throws IOException {
        DiskFile file = records.lease().file();
        ByteBuf bytes = allocator.directBuffer(size, size);
        try {
            int read = file.read(bytes.internalNioBuffer(0, size), nextPosition);
            if (read != size) {
                throw new EOFException(
                        "Unexpected end of file "
                                + file.path()
                                + ": it ends "
                                + (size - read)
                                + " bytes before position "
                                + (nextPosition + size));
            }
            return bytes.writerIndex(size);
        } catch (IOException | RuntimeException | Error e) {
            bytes.release();
            throw e;
        }
    }
}
