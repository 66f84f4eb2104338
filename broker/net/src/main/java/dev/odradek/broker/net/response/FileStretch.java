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

/// Records of an answer that lie in a file, sent piece by piece, in order.
///
/// ```
/// position                  at            end
///    |  handed to the channel | not yet      |
/// ```
@OwnedBy("the connection's event loop")
public final class FileStretch {
    /// From here on sendfile costs less than reading and writing.
    public static final int SENDFILE_BYTES_MIN = 32 * 1024;

    /// The most that is handed to the channel at once: what was found in memory is sent soon
    /// afterwards, while it still is there.
    static final int PIECE_BYTES = 256 * 1024;

    private final FileRecords records;
    private final boolean whole;
    private final long end;
    private long at;
    // So that a probe that always says no does not keep it from being sent.
    private long loadedAt = -1;
    // The stretch itself holds one share, each piece that the channel has another.
    private int shares = 1;

    /// @param records owned by the stretch
    FileStretch(FileRecords records) {
        this.records = records;
        this.whole = records.sizeBytes() < SENDFILE_BYTES_MIN;
        this.at = records.position();
        this.end = at + records.sizeBytes();
    }

    FileLease lease() {
        return records.lease();
    }

    /// Where the next piece begins.
    long at() {
        return at;
    }

    /// Bytes not handed out yet.
    long leftBytes() {
        return end - at;
    }

    /// Whether it is long enough that its reader probably wants what follows it, too.
    boolean isLong() {
        return !whole;
    }

    /// Notes that the next piece has been brought into memory just now.
    void loaded() {
        loadedAt = at;
    }

    /// The largest size of the next piece.
    int nextBytes() {
        return (int) Math.min(PIECE_BYTES, end - at);
    }

    /// Whether the pieces are read into buffers instead of being sent from the file.
    ///
    /// @param takesFiles whether the channel can send out of a file
    boolean isCopied(boolean takesFiles) {
        return whole || !takesFiles || records.lease().file().channel() == null;
    }

    /// Reads the next `bytes`; null if that would have to wait for a disk.
    ///
    /// @throws IOException when they cannot be read
    @Nullable ByteBuf nextCopy(ByteBufAllocator allocator, int bytes) throws IOException {
        ByteBuf piece = at == loadedAt ? read(allocator, bytes) : readResident(allocator, bytes);
        if (piece != null) {
            at += bytes;
        }
        return piece;
    }

    /// The next piece for `sendfile`; null if that would have to wait for a disk.
    @Nullable RecordsRegion nextRegion() throws IOException {
        int bytes = nextBytes();
        DiskFile file = records.lease().file();
        if (at != loadedAt && !file.isResident(at, bytes)) {
            return null;
        }
        shares++;
        var piece = new RecordsRegion(requireNonNull(file.channel()), this, at, bytes);
        at += bytes;
        return piece;
    }

    private @Nullable ByteBuf readResident(ByteBufAllocator allocator, int size)
            throws IOException {
        ByteBuf bytes = allocator.directBuffer(size, size);
        boolean isRead = false;
        try {
            isRead = records.lease().file().readResident(bytes.internalNioBuffer(0, size), at);
            return isRead ? bytes.writerIndex(size) : null;
        } finally {
            if (!isRead) {
                bytes.release();
            }
        }
    }

    /// Gives a share back; the last closes the stretch.
    void release() {
        shares--;
        if (shares == 0) {
            records.release();
        }
    }

    private ByteBuf read(ByteBufAllocator allocator, int size) throws IOException {
        DiskFile file = records.lease().file();
        ByteBuf bytes = allocator.directBuffer(size, size);
        try {
            int read = file.read(bytes.internalNioBuffer(0, size), at);
            if (read != size) {
                throw new EOFException(
                        file.path()
                                + " ends "
                                + (size - read)
                                + " bytes before byte "
                                + (at + size));
            }
            return bytes.writerIndex(size);
        } catch (IOException | RuntimeException | Error e) {
            bytes.release();
            throw e;
        }
    }
}
