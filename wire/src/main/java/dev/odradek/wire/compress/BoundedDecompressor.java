package dev.odradek.wire.compress;

import io.netty.buffer.ByteBuf;
import java.io.IOException;
import org.xerial.snappy.SnappyError;

/// Decompresses one stream incrementally and fails when the output exceeds a limit. For any input,
/// it throws only [MalformedCompressionException], [DecompressionLimitException], or
/// [CodecUnavailableException] if the codec cannot be loaded. Its allocations depend only on the
/// bytes actually present, not on lengths that the input declares. The only allocation that follows
/// a declared length is zstd's window: libzstd reserves up to 128 MiB of address space for it, but
/// touches only as much memory as it has produced output.
///
/// The caller that opens a decompressor owns it and must close it. The input buffer is not
/// retained, and its indexes are not moved.
public final class BoundedDecompressor implements AutoCloseable {
    private static final int CHUNK_BYTES = 16 * 1024;

    private final Compression compression;
    private final Decoder decoder;
    private final long outputBytesMax;
    private long outputBytes;

    private BoundedDecompressor(Compression compression, Decoder decoder, long outputBytesMax) {
        this.compression = compression;
        this.decoder = decoder;
        this.outputBytesMax = outputBytesMax;
    }

    /// @param at the absolute index in `source` of the first compressed byte
    /// @param lengthBytes the number of compressed bytes
    /// @param outputBytesMax the maximum decompressed size
    public static BoundedDecompressor open(
            Compression compression, ByteBuf source, int at, int lengthBytes, long outputBytesMax) {
        return open(compression, source, at, lengthBytes, outputBytesMax, false);
    }

    /// Like [#open], for the content of a magic 0 message. The header checksum of lz4 frames is not
    /// verified, because the writers of that format computed it over the wrong bytes.
    public static BoundedDecompressor openMagic0(
            Compression compression, ByteBuf source, int at, int lengthBytes, long outputBytesMax) {
        return open(compression, source, at, lengthBytes, outputBytesMax, true);
    }

    private static BoundedDecompressor open(
            Compression compression,
            ByteBuf source,
            int at,
            int lengthBytes,
            long outputBytesMax,
            boolean magic0) {
        int until = at + lengthBytes;
        try {
            Decoder decoder =
                    switch (compression) {
                        case NONE -> new StoredDecoder(source, at, until);
                        case GZIP -> new GzipDecoder(source, at, until);
                        case SNAPPY -> new SnappyDecoder(source, at, until, outputBytesMax);
                        case LZ4 -> new Lz4Decoder(source, at, until, magic0);
                        case ZSTD -> new ZstdDecoder(source, at, until);
                    };
            return new BoundedDecompressor(compression, decoder, outputBytesMax);
        } catch (LinkageError e) {
            throw new CodecUnavailableException(compression, e);
        }
    }

    /// Reads the next decompressed bytes.
    ///
    /// @return the number of bytes stored in `target` from index `at`, between 1 and `lengthBytes`;
    ///   -1 at the end
    /// @throws MalformedCompressionException if the input is malformed
    /// @throws DecompressionLimitException if the output exceeds the limit
    public int read(byte[] target, int at, int lengthBytes) {
        int count = pull(target, at, lengthBytes);
        if (count > 0) {
            outputBytes += count;
            if (outputBytes > outputBytesMax) {
                throw new DecompressionLimitException(compression, outputBytesMax);
            }
        }
        return count;
    }

    // The native libraries report corrupt input in various ways, including by throwing Errors.
    private int pull(byte[] target, int at, int lengthBytes) {
        try {
            return decoder.read(target, at, lengthBytes);
        } catch (DecompressionLimitException e) {
            throw e;
        } catch (LinkageError e) {
            throw new CodecUnavailableException(compression, e);
        } catch (IOException | RuntimeException | SnappyError e) {
            throw new MalformedCompressionException(
                    compression, decoder.position(), String.valueOf(e.getMessage()), e);
        }
    }

    /// Appends all remaining decompressed bytes to a buffer.
    ///
    /// @throws MalformedCompressionException if the input is malformed
    /// @throws DecompressionLimitException if the output exceeds the limit
    public void drainTo(ByteBuf target) {
        byte[] chunk = new byte[CHUNK_BYTES];
        for (int count = read(chunk, 0, CHUNK_BYTES);
                count >= 0;
                count = read(chunk, 0, CHUNK_BYTES)) {
            target.writeBytes(chunk, 0, count);
        }
    }

    /// The number of bytes decompressed so far.
    public long outputBytes() {
        return outputBytes;
    }

    @Override
    public void close() {
        decoder.close();
    }
}
