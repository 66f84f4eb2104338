package dev.odradek.wire.legacy;

import dev.odradek.wire.compress.BoundedDecompressor;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.util.zip.CRC32;

/// Reads the fields of consecutive messages through a small window, and computes their checksum.
/// Reading past the end throws an [EOFException].
final class MessageStream implements AutoCloseable {
    private static final int WINDOW_BYTES = 8 * 1024;
    private static final OutputStream DISCARD = OutputStream.nullOutputStream();

    private final BoundedDecompressor source;
    private final byte[] window = new byte[WINDOW_BYTES];
    private final CRC32 crc = new CRC32();
    private int next;
    private int limit;

    MessageStream(BoundedDecompressor source) {
        this.source = source;
    }

    /// The number of decompressed bytes that have been consumed.
    long position() {
        return source.outputBytes() - (limit - next);
    }

    boolean hasRemaining() {
        if (next == limit) {
            next = 0;
            limit = Math.max(0, source.read(window, 0, WINDOW_BYTES));
        }
        return next < limit;
    }

    /// Reads a big-endian number without extending its sign.
    long read(int sizeBytes) throws EOFException {
        long value = 0;
        for (int i = 0; i < sizeBytes; i++) {
            fill();
            crc.update(window[next]);
            value = (value << Byte.SIZE) | Byte.toUnsignedInt(window[next++]);
        }
        return value;
    }

    void skipTo(long position) throws IOException {
        copy(position - position(), DISCARD);
    }

    /// Copies the next bytes to `target`. Copies nothing if `sizeBytes` is negative, as it is for a
    /// null key or value.
    void copy(long sizeBytes, OutputStream target) throws IOException {
        long remaining = sizeBytes;
        while (remaining > 0) {
            fill();
            int count = (int) Math.min(remaining, limit - next);
            crc.update(window, next, count);
            target.write(window, next, count);
            next += count;
            remaining -= count;
        }
    }

    /// Returns the CRC-32 of the bytes consumed since the previous call.
    long takeCrc() {
        long value = crc.getValue();
        crc.reset();
        return value;
    }

    private void fill() throws EOFException {
        if (!hasRemaining()) {
            throw new EOFException();
        }
    }

    @Override
    public void close() {
        source.close();
    }
}
