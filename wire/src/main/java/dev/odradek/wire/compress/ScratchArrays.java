package dev.odradek.wire.compress;

/// Scratch arrays for codec blocks. A few arrays of size [#POOLED_BYTES] are pooled, and the
/// content of an acquired array is undefined.
///
/// Thread-safe; an acquired array belongs to one caller at a time.
final class ScratchArrays {
    /// The size of pooled arrays. It fits a 64 KiB block even if lz4 or snappy compression has made
    /// the block larger.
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

    /// Returns an array to the pool. The array is dropped if its size is not [#POOLED_BYTES] or the
    /// pool is full.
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
