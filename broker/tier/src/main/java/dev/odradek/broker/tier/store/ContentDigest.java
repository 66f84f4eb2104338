package dev.odradek.broker.tier.store;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.zip.CRC32C;

/// The size and the CRC32C of the bytes written to this stream, by which an upload is compared with
/// the content that the store returns for it. Not thread-safe.
public final class ContentDigest extends OutputStream {
    private static final int BLOCK_BYTES = 128 * 1024;

    private final CRC32C checksum = new CRC32C();
    private long sizeBytes;

    /// Reads a stream to its end, but stops once it has exceeded `expectedBytes`.
    public static ContentDigest of(InputStream in, long expectedBytes) throws IOException {
        var digest = new ContentDigest();
        byte[] block = new byte[Math.clamp(expectedBytes + 1, 1, BLOCK_BYTES)];
        int count;
        while (digest.sizeBytes <= expectedBytes && (count = in.read(block)) >= 0) {
            digest.write(block, 0, count);
        }
        return digest;
    }

    @Override
    public void write(int value) {
        checksum.update(value);
        sizeBytes++;
    }

    @Override
    public void write(byte[] bytes, int at, int lengthBytes) {
        checksum.update(bytes, at, lengthBytes);
        sizeBytes += lengthBytes;
    }

    public long sizeBytes() {
        return sizeBytes;
    }

    public boolean matches(ContentDigest other) {
        return sizeBytes == other.sizeBytes && checksum.getValue() == other.checksum.getValue();
    }
}
