package dev.odradek.log.compact;

import io.netty.buffer.ByteBuf;

/// SipHash-2-4 with 128-bit output and a secret key. A keyed hash is used because a collision
/// between two record keys would lose the records of one of them, and collisions cannot be
/// constructed without the secret. With Kafka's MD5, they can. The chance of an accidental
/// collision is below 2^-76 per run.
///
/// Not thread-safe: each compaction run has its own instance. Source: Aumasson, Bernstein: SipHash,
/// with the authors' 128-bit variant.
final class KeyHash {
    private final long secret0;
    private final long secret1;
    private long first;
    private long second;

    KeyHash(long secret0, long secret1) {
        this.secret0 = secret0;
        this.secret1 = secret1;
    }

    /// Hashes `sizeBytes` bytes starting at the absolute index `at`. [#first] and [#second] return
    /// the result.
    void hash(ByteBuf buffer, int at, int sizeBytes) {
        long v0 = secret0 ^ 0x736f6d6570736575L;
        long v1 = secret1 ^ 0x646f72616e646f6dL ^ 0xee;
        long v2 = secret0 ^ 0x6c7967656e657261L;
        long v3 = secret1 ^ 0x7465646279746573L;
        int wordsEnd = at + (sizeBytes & ~7);
        long word = 0;
        // Each word and the tail take two rounds; finalization takes four rounds per output half.
        int index = at;
        boolean tail = false;
        while (true) {
            if (index < wordsEnd) {
                word = buffer.getLongLE(index);
                index += Long.BYTES;
            } else {
                word = tailOf(buffer, index, sizeBytes);
                tail = true;
            }
            v3 ^= word;
            for (int round = 0; round < 2; round++) {
                v0 += v1;
                v2 += v3;
                v1 = Long.rotateLeft(v1, 13) ^ v0;
                v3 = Long.rotateLeft(v3, 16) ^ v2;
                v0 = Long.rotateLeft(v0, 32);
                v2 += v1;
                v0 += v3;
                v1 = Long.rotateLeft(v1, 17) ^ v2;
                v3 = Long.rotateLeft(v3, 21) ^ v0;
                v2 = Long.rotateLeft(v2, 32);
            }
            v0 ^= word;
            if (tail) {
                break;
            }
        }
        v2 ^= 0xee;
        for (int round = 0; round < 8; round++) {
            if (round == 4) {
                first = v0 ^ v1 ^ v2 ^ v3;
                v1 ^= 0xdd;
            }
            v0 += v1;
            v2 += v3;
            v1 = Long.rotateLeft(v1, 13) ^ v0;
            v3 = Long.rotateLeft(v3, 16) ^ v2;
            v0 = Long.rotateLeft(v0, 32);
            v2 += v1;
            v0 += v3;
            v1 = Long.rotateLeft(v1, 17) ^ v2;
            v3 = Long.rotateLeft(v3, 21) ^ v0;
            v2 = Long.rotateLeft(v2, 32);
        }
        second = v0 ^ v1 ^ v2 ^ v3;
    }

    /// Returns the final word: up to 7 remaining bytes, little-endian, with the length in the
    /// highest byte.
    private static long tailOf(ByteBuf buffer, int from, int sizeBytes) {
        long word = (long) sizeBytes << 56;
        for (int i = 0; i < (sizeBytes & 7); i++) {
            word |= (buffer.getByte(from + i) & 0xFFL) << (8 * i);
        }
        return word;
    }

    /// Returns the first 64 bits of the last hash.
    long first() {
        return first;
    }

    /// Returns the second 64 bits of the last hash.
    long second() {
        return second;
    }
}
