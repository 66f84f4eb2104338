package dev.odradek.wire.record;

import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import java.util.stream.IntStream;
import java.util.zip.CRC32;
import java.util.zip.CRC32C;
import java.util.zip.Checksum;

/// Computes checksums over ranges of any kind of [ByteBuf] without moving its indexes.
final class Checksums {
    // Polynomials over GF(2) have the bit order of CRC-32C: the highest bit stands for x^0.
    private static final int CRC32C_POLYNOMIAL = 0x82F63B78;
    private static final int X_TO_THE_8 = 1 << (31 - 8);

    /// At index `i`, the factor by which 2^i further bytes multiply a CRC-32C.
    private static final int[] BYTE_SHIFTS =
            IntStream.iterate(X_TO_THE_8, shift -> multiply(shift, shift))
                    .limit(Integer.SIZE - 1)
                    .toArray();

    private Checksums() {}

    static int crc32c(ByteBuf buffer, int at, int lengthBytes) {
        CRC32C crc = new CRC32C();
        update(crc, buffer, at, lengthBytes);
        return (int) crc.getValue();
    }

    static int crc32(ByteBuf buffer, int at, int lengthBytes) {
        CRC32 crc = new CRC32();
        update(crc, buffer, at, lengthBytes);
        return (int) crc.getValue();
    }

    /// Returns the CRC-32C of a message after eight of its bytes have changed, without reading the
    /// message. A CRC is linear, so it changes by the remainder of the flipped bits alone.
    ///
    /// @param flippedBits the XOR of the old and the new bytes, in big-endian order
    /// @param bytesToEnd the distance from the first of those bytes to the end of the message
    static int patchCrc32c(int crc, long flippedBits, int bytesToEnd) {
        int first = Integer.reverseBytes((int) (flippedBits >>> Integer.SIZE));
        int second = Integer.reverseBytes((int) flippedBits);
        return crc ^ shift(shift(first, Integer.BYTES) ^ second, bytesToEnd - Integer.BYTES);
    }

    /// Returns the remainder after `bytes` zero bytes have been appended.
    private static int shift(int remainder, int bytes) {
        int shifted = remainder;
        for (int left = bytes; left != 0 && shifted != 0; left &= left - 1) {
            shifted = multiply(shifted, BYTE_SHIFTS[Integer.numberOfTrailingZeros(left)]);
        }
        return shifted;
    }

    private static int multiply(int one, int other) {
        int product = 0;
        int term = other;
        for (int left = one; left != 0; left <<= 1) {
            product ^= term & (left >> 31);
            term = (term >>> 1) ^ (CRC32C_POLYNOMIAL & -(term & 1));
        }
        return product;
    }

    private static void update(Checksum crc, ByteBuf buffer, int at, int lengthBytes) {
        if (buffer.hasArray()) {
            crc.update(buffer.array(), buffer.arrayOffset() + at, lengthBytes);
        } else if (buffer.nioBufferCount() == 1) {
            crc.update(buffer.nioBuffer(at, lengthBytes));
        } else {
            for (ByteBuffer part : buffer.nioBuffers(at, lengthBytes)) {
                crc.update(part);
            }
        }
    }
}
