package dev.odradek.broker.tier.bucket;

import dev.odradek.base.disk.DiskFile;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;

/// Reads a range of a file, and fails if the file ends before the range does.
public final class FileRangeStream extends BulkInputStream {
    private final DiskFile file;
    private final boolean ownsFile;
    private final long end;
    private long position;

    private FileRangeStream(DiskFile file, long position, long sizeBytes, boolean ownsFile) {
        this.file = file;
        this.position = position;
        this.end = position + sizeBytes;
        this.ownsFile = ownsFile;
    }

    /// Returns a stream that leaves the file open.
    public static InputStream borrowing(DiskFile file, long position, long sizeBytes) {
        return new FileRangeStream(file, position, sizeBytes, false);
    }

    /// Returns a stream that closes the file.
    static InputStream owning(DiskFile file, long position, long sizeBytes) {
        return new FileRangeStream(file, position, sizeBytes, true);
    }

    @Override
    protected int readSome(byte[] target, int at, int lengthBytes) throws IOException {
        if (position == end) {
            return -1;
        }
        // The JDK reads through a direct buffer of the same size, which the thread then keeps.
        int count = (int) Math.min(Math.min(lengthBytes, BLOCK_BYTES), end - position);
        if (file.read(ByteBuffer.wrap(target, at, count), position) < count) {
            throw new EOFException(file.path() + " is shorter than " + end + " bytes");
        }
        position += count;
        return count;
    }

    @Override
    public void close() throws IOException {
        if (ownsFile) {
            file.close();
        }
    }
}
