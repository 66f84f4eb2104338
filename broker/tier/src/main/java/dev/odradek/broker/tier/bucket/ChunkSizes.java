package dev.odradek.broker.tier.bucket;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Base64;

/// The encoding of the stored sizes of compressed chunks in a manifest: Base64 of a zstd frame of
///
/// ```
/// count: int32
/// if count > 1:  base: int32, width: int8, (count - 1) unsigned values of `width` bytes, to add to base
/// if count > 0:  the last size: int32
/// ```
final class ChunkSizes {
    private static final int HEADER_BYTES = 2 * Integer.BYTES + 1;

    /// Allows chunks of 1 KiB in segments of the default size.
    private static final int COUNT_MAX = 1 << 20;

    private ChunkSizes() {}

    /// Writes every size in full, and leaves it to zstd to remove the redundancy.
    static String encode(ChunkIndex chunks) {
        int count = chunks.count();
        ByteBuffer out = ByteBuffer.allocate(HEADER_BYTES + count * Integer.BYTES).putInt(count);
        if (count > 1) {
            out.putInt(0).put((byte) Integer.BYTES);
        }
        for (int chunk = 0; chunk < count; chunk++) {
            out.putInt(Math.toIntExact(chunks.storedBytes(chunk)));
        }
        return Base64.getEncoder()
                .encodeToString(Zstd.compress(Arrays.copyOf(out.array(), out.position())));
    }

    /// Returns the positions of the chunks, followed by the end of the last.
    ///
    /// @throws IllegalArgumentException if the text is not an encoding of `count` positive sizes
    static long[] decode(String text, int count) {
        if (count > COUNT_MAX) {
            throw new IllegalArgumentException("it has more than " + COUNT_MAX + " chunks");
        }
        try {
            byte[] frame = Base64.getDecoder().decode(text);
            return positions(
                    ByteBuffer.wrap(Zstd.decompress(frame, HEADER_BYTES + count * Integer.BYTES)),
                    count);
        } catch (ZstdException | BufferUnderflowException | IndexOutOfBoundsException e) {
            throw new IllegalArgumentException("its chunk sizes cannot be decoded", e);
        }
    }

    private static long[] positions(ByteBuffer in, int count) {
        if (in.getInt() != count) {
            throw new IllegalArgumentException(
                    "it does not list the sizes of " + count + " chunks");
        }
        long base = count > 1 ? in.getInt() : 0;
        int widthBytes = count > 1 ? in.get() : 0;
        long[] positions = new long[count + 1];
        for (int chunk = 0; chunk < count; chunk++) {
            long sizeBytes = chunk < count - 1 ? base + unsigned(in, widthBytes) : in.getInt();
            if (sizeBytes <= 0 || sizeBytes > Integer.MAX_VALUE) {
                throw new IllegalArgumentException("chunk " + chunk + " has size " + sizeBytes);
            }
            positions[chunk + 1] = positions[chunk] + sizeBytes;
        }
        return positions;
    }

    private static long unsigned(ByteBuffer in, int widthBytes) {
        long value = 0;
        for (int i = 0; i < widthBytes; i++) {
            value = (value << Byte.SIZE) | Byte.toUnsignedLong(in.get());
        }
        return value;
    }
}
