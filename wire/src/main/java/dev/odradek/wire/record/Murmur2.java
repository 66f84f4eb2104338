package dev.odradek.wire.record;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/// MurmurHash2 by Austin Appleby, which Kafka's producers use to map a key to a partition.
public final class Murmur2 {
    /// Kafka's seed. Source: the documentation of its default partitioner.
    private static final int SEED = 0x9747b28c;

    private static final int FACTOR = 0x5bd1e995;
    private static final int SHIFT = 24;

    private Murmur2() {}

    /// Returns the partition, out of `count`, to which Kafka's producers send a key.
    public static int partitionOf(byte[] key, int count) {
        return (murmur2(key) & Integer.MAX_VALUE) % count;
    }

    public static int murmur2(byte[] key) {
        ByteBuffer bytes = ByteBuffer.wrap(key).order(ByteOrder.LITTLE_ENDIAN);
        int hash = SEED ^ key.length;
        while (bytes.remaining() >= Integer.BYTES) {
            int word = bytes.getInt() * FACTOR;
            hash = hash * FACTOR ^ (word ^ word >>> SHIFT) * FACTOR;
        }
        if (bytes.hasRemaining()) {
            int rest = 0;
            for (int shift = 0; bytes.hasRemaining(); shift += Byte.SIZE) {
                rest |= (bytes.get() & 0xFF) << shift;
            }
            hash = (hash ^ rest) * FACTOR;
        }
        hash = (hash ^ hash >>> 13) * FACTOR;
        return hash ^ hash >>> 15;
    }
}
