package dev.odradek.wire.compress;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdCompressCtx;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32;
import java.util.zip.Deflater;
import net.jpountz.lz4.LZ4Compressor;
import org.xerial.snappy.Snappy;

/// The compressors of the four codecs. Each compresses the given range of `source` as one complete
/// stream and appends it to `target`.
final class Encoders {
    // The block size of Xerial's stream.
    private static final int SNAPPY_BLOCK_BYTES = 32 * 1024;
    static final int DEFLATE_CHUNK_BYTES = 8 * 1024;
    private static final int UNKNOWN_OS = 0xFF;

    private Encoders() {}

    static void gzip(int level, ByteBuf source, int at, int lengthBytes, ByteBuf target) {
        ByteBuffer input = source.nioBuffer(at, lengthBytes);
        CRC32 crc = new CRC32();
        crc.update(input.duplicate());
        target.writeShortLE(GzipDecoder.MAGIC);
        target.writeByte(GzipDecoder.DEFLATE);
        target.writeZero(6); // no flags, no time, no extra flags
        target.writeByte(UNKNOWN_OS);
        byte[] chunk = new byte[DEFLATE_CHUNK_BYTES];
        Deflater deflater = new Deflater(level, true);
        try {
            deflater.setInput(input);
            deflater.finish();
            while (!deflater.finished()) {
                target.writeBytes(chunk, 0, deflater.deflate(chunk));
            }
        } finally {
            deflater.end();
        }
        target.writeIntLE((int) crc.getValue());
        target.writeIntLE(lengthBytes);
    }

    static void snappy(ByteBuf source, int at, int lengthBytes, ByteBuf target) {
        target.writeLong(SnappyDecoder.MAGIC);
        target.writeInt(SnappyDecoder.VERSION);
        target.writeInt(SnappyDecoder.VERSION);
        byte[] block = ScratchArrays.acquire(SNAPPY_BLOCK_BYTES);
        byte[] compressed = ScratchArrays.acquire(Snappy.maxCompressedLength(SNAPPY_BLOCK_BYTES));
        for (int next = at, until = at + lengthBytes; next < until; next += SNAPPY_BLOCK_BYTES) {
            int count = Math.min(SNAPPY_BLOCK_BYTES, until - next);
            source.getBytes(next, block, 0, count);
            int size = snappyBlock(block, count, compressed);
            target.writeInt(size);
            target.writeBytes(compressed, 0, size);
        }
        ScratchArrays.release(block);
        ScratchArrays.release(compressed);
    }

    private static int snappyBlock(byte[] block, int count, byte[] compressed) {
        try {
            return Snappy.compress(block, 0, count, compressed, 0);
        } catch (IOException e) {
            throw new UncheckedIOException("snappy failed to compress " + count + " bytes", e);
        }
    }

    static void lz4(int level, ByteBuf source, int at, int lengthBytes, ByteBuf target) {
        byte[] descriptor = {
            (byte) Lz4Frame.VERSION_1_INDEPENDENT, (byte) Lz4Frame.BLOCKS_OF_64_KIB
        };
        target.writeIntLE(Lz4Frame.MAGIC);
        target.writeBytes(descriptor);
        int hash = Lz4Library.HASH.hash(descriptor, 0, 2, 0);
        target.writeByte(Lz4Frame.headerChecksum(hash));
        LZ4Compressor compressor = Lz4Library.compressor(level);
        byte[] block = ScratchArrays.acquire(Lz4Frame.BLOCK_BYTES);
        byte[] compressed =
                ScratchArrays.acquire(compressor.maxCompressedLength(Lz4Frame.BLOCK_BYTES));
        for (int next = at, until = at + lengthBytes; next < until; next += Lz4Frame.BLOCK_BYTES) {
            int count = Math.min(Lz4Frame.BLOCK_BYTES, until - next);
            source.getBytes(next, block, 0, count);
            int size = compressor.compress(block, 0, count, compressed, 0, compressed.length);
            if (size < count) {
                target.writeIntLE(size);
                target.writeBytes(compressed, 0, size);
            } else {
                target.writeIntLE(count | Lz4Frame.STORED_BIT);
                target.writeBytes(block, 0, count);
            }
        }
        target.writeIntLE(0);
        ScratchArrays.release(block);
        ScratchArrays.release(compressed);
    }

    static void zstd(int level, ByteBuf source, int at, int lengthBytes, ByteBuf target) {
        if (source.isDirect() && source.nioBufferCount() == 1) {
            zstdDirect(level, source, at, lengthBytes, target);
            return;
        }
        ByteBuf copy = target.alloc().directBuffer(Math.max(1, lengthBytes));
        try {
            copy.writeBytes(source, at, lengthBytes);
            zstdDirect(level, copy, 0, lengthBytes, target);
        } finally {
            copy.release();
        }
    }

    private static void zstdDirect(
            int level, ByteBuf source, int at, int lengthBytes, ByteBuf target) {
        int room = Math.toIntExact(Zstd.compressBound(lengthBytes));
        ZstdCompressCtx context = ZstdContexts.acquireCompress();
        ByteBuf compressed = target.alloc().directBuffer(room);
        try {
            context.setLevel(level);
            int size =
                    context.compress(
                            compressed.nioBuffer(0, room), source.nioBuffer(at, lengthBytes));
            target.writeBytes(compressed, 0, size);
        } finally {
            compressed.release();
            ZstdContexts.release(context, lengthBytes);
        }
    }
}
