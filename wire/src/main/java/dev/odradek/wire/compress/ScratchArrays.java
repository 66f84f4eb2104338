package dev.odradek.wire.compress;

/// Scratch arrays for codec blocks. A few arrays of the standard size are pooled, and the content
/// of an acquired array is undefined. Threads: any; an array belongs to one caller at a time.
final class ScratchArrays {
    /// Fits a 64 KiB block, even one that lz4 or snappy has expanded instead of shrinking.
    static final int POOLED_BYTES = 80 * 1024;

    private static final ReusePool<byte[]> POOL = new ReusePool<>(4);

    private ScratchArrays() {}

    static byte[] acquire(int sizeBytes) {
        if (sizeBytes > POOLED_BYTES) {
            return new byte[sizeBytes];
        }
        byte[] pooled = POOL.poll();
        return pooled == null ? new byte[POOLED_BYTES] : pooled;
    }

    /// Returns an array to the pool. It is dropped if it has a non-standard size or the pool is
    /// full.
    static void release(byte[] array) {
        if (array.length == POOLED_BYTES) {
            boolean _ = POOL.offer(array);
        }
    }

    /// Returns `array` if it is large enough, and otherwise releases it and acquires a larger one.
    static byte[] atLeast(int sizeBytes, byte[] array) {
        if (array.length >= sizeBytes) {
            return array;
        }
        release(array);
        return acquire(sizeBytes);
    }
}
