package dev.odradek.broker.tier.bucket;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdDecompressCtx;
import com.github.luben.zstd.ZstdException;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.io.InputStream;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// Decrypts and decompresses the chunks of one download. Its buffers are outside the heap, and are
/// freed when it is closed. Confined to the thread that creates it.
final class ChunkDecoder implements AutoCloseable {
    private final Manifest manifest;
    private final Arena arena = Arena.ofConfined();
    private final byte[] block;
    private final ByteBuffer stored;

    /// Allocated only if a chunk cannot be decompressed straight into its target.
    private @Nullable ByteBuffer decompressed;

    ChunkDecoder(Manifest manifest) {
        this.manifest = manifest;
        long storedBytesMax =
                Zstd.compressBound(manifest.chunks().originalBytes(0))
                        + SegmentCipher.OVERHEAD_BYTES;
        this.stored = arena.allocate(storedBytesMax).asByteBuffer();
        this.block = new byte[Math.min(stored.capacity(), BulkInputStream.BLOCK_BYTES)];
    }

    /// Reads the next chunk from `in`, and fills the capacity of `target` with its original bytes
    /// from `skipBytes` on.
    ///
    /// @throws IllegalArgumentException if the chunk is invalid
    void decode(InputStream in, int chunk, int skipBytes, ByteBuf target) throws IOException {
        int originalBytes = manifest.chunks().originalBytes(chunk);
        ByteBuffer bytes = read(in, manifest.chunks().storedBytes(chunk));
        SegmentCipher cipher = manifest.cipher();
        if (cipher != null) {
            bytes = cipher.decrypt(bytes);
        }
        if (manifest.isCompressed()) {
            if (target.capacity() == originalBytes
                    && target.isDirect()
                    && target.nioBufferCount() == 1) {
                decompress(bytes, target.nioBuffer(0, originalBytes));
                return;
            }
            if (decompressed == null) {
                decompressed = arena.allocate(manifest.chunks().originalBytes(0)).asByteBuffer();
            }
            ByteBuffer original = decompressed.slice(0, originalBytes);
            decompress(bytes, original);
            bytes = original;
        }
        target.setBytes(0, bytes.slice(skipBytes, target.capacity()));
    }

    private ByteBuffer read(InputStream in, long sizeBytes) throws IOException {
        if (sizeBytes > stored.capacity()) {
            throw new IllegalArgumentException(
                    "its manifest lists a chunk of " + sizeBytes + " bytes");
        }
        stored.clear().limit((int) sizeBytes);
        while (stored.hasRemaining()) {
            stored.put(block, 0, SegmentReader.readSome(in, block, stored.remaining()));
        }
        return stored.flip();
    }

    private static void decompress(ByteBuffer frame, ByteBuffer target) {
        try (var zstd = new ZstdDecompressCtx()) {
            int count =
                    zstd.decompressDirectByteBuffer(
                            target,
                            target.position(),
                            target.remaining(),
                            frame,
                            frame.position(),
                            frame.remaining());
            if (count != target.remaining()) {
                throw new IllegalArgumentException(
                        "a chunk has " + count + " instead of " + target.remaining() + " bytes");
            }
        } catch (ZstdException e) {
            throw new IllegalArgumentException(
                    "a chunk cannot be decompressed: " + e.getMessage(), e);
        }
    }

    @Override
    public void close() {
        arena.close();
    }
}
