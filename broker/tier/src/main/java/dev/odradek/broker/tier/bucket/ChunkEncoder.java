package dev.odradek.broker.tier.bucket;

import com.github.luben.zstd.EndDirective;
import com.github.luben.zstd.ZstdCompressCtx;
import dev.odradek.base.check.Invariant;
import dev.odradek.base.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.Objects;
import javax.crypto.Cipher;
import org.jspecify.annotations.Nullable;

/// Reads a segment file as the bytes of its `.log` object: each chunk compressed, encrypted, or
/// both. Works in blocks, so its memory depends on neither the segment size nor the chunk size.
final class ChunkEncoder extends BulkInputStream {
    /// Room for the output of one step, which may include a block that zstd held back.
    private static final int OUTPUT_BYTES = 2 * BLOCK_BYTES + 4096;

    private final DiskFile file;
    private final ChunkIndex original;
    private final @Nullable ZstdCompressCtx zstd;
    private final @Nullable SegmentCipher segmentCipher;
    private final EncryptedBlocks encryptedBlocks;
    private final byte[] block;
    private final ByteBuffer compressed;
    private final ByteBuffer encrypted;

    /// The stored position of each chunk, counted from the first one that this stream encodes.
    private final long[] positions;

    private ByteBuffer pending = ByteBuffer.allocate(0);
    private @Nullable Cipher cipher;
    private int chunk;
    private int chunkReadBytes;
    private long encodedBytes;

    /// @param original the chunks of the file
    /// @param encryptedBlocks shared by all encoders with the same `cipher`
    ChunkEncoder(
            DiskFile file,
            ChunkIndex original,
            int firstChunk,
            boolean compresses,
            @Nullable SegmentCipher cipher,
            EncryptedBlocks encryptedBlocks) {
        this.file = file;
        this.original = original;
        this.chunk = firstChunk;
        this.segmentCipher = cipher;
        this.encryptedBlocks = encryptedBlocks;
        this.positions = new long[original.count() + 1];
        this.block = new byte[Math.min(BLOCK_BYTES, original.originalBytes(0))];
        int outputBytes = OUTPUT_BYTES - 2 * (BLOCK_BYTES - block.length);
        this.compressed = ByteBuffer.allocate(compresses ? outputBytes : 0);
        this.encrypted = ByteBuffer.allocate(cipher != null ? outputBytes : 0);
        this.zstd = compresses ? new ZstdCompressCtx() : null;
    }

    /// Returns where the chunks are, after the whole segment has been read.
    ChunkIndex encodedChunks() {
        Invariant.check(chunk == original.count(), "the store reads the whole segment");
        return new ChunkIndex.Variable(original.chunkBytes(), original.segmentBytes(), positions);
    }

    @Override
    protected int readSome(byte[] target, int at, int lengthBytes) throws IOException {
        while (!pending.hasRemaining()) {
            if (chunk == original.count()) {
                return -1;
            }
            encodeBlock();
        }
        int count = Math.min(lengthBytes, pending.remaining());
        pending.get(target, at, count);
        return count;
    }

    private void encodeBlock() throws IOException {
        int chunkBytes = original.originalBytes(chunk);
        int count = Math.min(block.length, chunkBytes - chunkReadBytes);
        long position = (long) chunk * original.chunkBytes() + chunkReadBytes;
        FileRangeStream.borrowing(file, position, count).readNBytes(block, 0, count);
        boolean isFirst = chunkReadBytes == 0;
        chunkReadBytes += count;
        boolean isLast = chunkReadBytes == chunkBytes;
        pending = ByteBuffer.wrap(block, 0, count);
        if (zstd != null) {
            if (isFirst) {
                // Aiven's plug-in requires the content size in the frame header.
                zstd.setPledgedSrcSize(chunkBytes);
            }
            pending = compress(zstd, pending, isLast);
        }
        if (segmentCipher != null) {
            encryptedBlocks.add(position, ByteBuffer.wrap(block, 0, count));
            encrypted.clear();
            if (isFirst) {
                cipher = segmentCipher.encryptor(chunk);
                encrypted.put(cipher.getIV());
            }
            pending = encrypt(Objects.requireNonNull(cipher), pending, isLast);
        }
        encodedBytes += pending.remaining();
        if (isLast) {
            positions[++chunk] = encodedBytes;
            chunkReadBytes = 0;
        }
    }

    private ByteBuffer compress(ZstdCompressCtx context, ByteBuffer input, boolean isLast) {
        boolean isFlushed =
                context.compressByteBufferStream(
                        compressed.clear(),
                        input,
                        isLast ? EndDirective.END : EndDirective.CONTINUE);
        Invariant.check(
                !input.hasRemaining() && (isFlushed || !isLast),
                "zstd's output for a block fits into the buffer");
        return compressed.flip();
    }

    private ByteBuffer encrypt(Cipher chunkCipher, ByteBuffer input, boolean isLast) {
        try {
            if (isLast) {
                chunkCipher.doFinal(input, encrypted);
            } else {
                chunkCipher.update(input, encrypted);
            }
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("AES-GCM failed", e);
        }
        return encrypted.flip();
    }

    @Override
    public void close() {
        if (zstd != null) {
            zstd.close();
        }
    }
}
