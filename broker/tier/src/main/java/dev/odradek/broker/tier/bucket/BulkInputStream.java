package dev.odradek.broker.tier.bucket;

import java.io.IOException;
import java.io.InputStream;
import java.util.Objects;

/// A stream that is defined by reading into arrays.
public abstract class BulkInputStream extends InputStream {
    /// The size of copy buffers: large enough for few system calls, and small enough for the
    /// processor's cache.
    public static final int BLOCK_BYTES = 128 * 1024;

    /// Reads at least one byte, or returns -1 at the end.
    ///
    /// @param lengthBytes at least 1
    protected abstract int readSome(byte[] target, int at, int lengthBytes) throws IOException;

    @Override
    public final int read(byte[] target, int at, int lengthBytes) throws IOException {
        Objects.checkFromIndexSize(at, lengthBytes, target.length);
        return lengthBytes == 0 ? 0 : readSome(target, at, lengthBytes);
    }

    @Override
    public final int read() throws IOException {
        byte[] one = new byte[1];
        return readSome(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
    }
}
