package dev.odradek.broker.net.frame;

import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.util.internal.PlatformDependent;

/// Divides the JVM's direct memory limit (`-XX:MaxDirectMemorySize`, by default the size of the
/// heap) into budgets. Their sum stays below the limit, because at the limit the JDK runs a full GC
/// and sleeps on the allocating thread.
///
/// | part | use |
/// | --- | --- |
/// | 1/2 | requests ([FrameBudget]) |
/// | 1/8 | responses (`ResponseBudget`) |
/// | 1/4 | reads from remote storage, on a broker with tiered storage; requests then get 3/8 |
/// | 1/16 | records that leaders send ahead; replica fetchers also hold one response each |
/// | the rest | a few KiB for each busy connection, one request above the budget, the allocator |
public final class DirectMemory {
    private static final long LIMIT_BYTES = PlatformDependent.maxDirectMemory();
    private static final long CHUNK_BYTES =
            (long) PooledByteBufAllocator.defaultPageSize()
                    << PooledByteBufAllocator.defaultMaxOrder();

    /// The estimated memory that a thread retains when each of its active buffer caches holds one
    /// more entry.
    private static final int CACHE_ENTRY_BYTES = 64 * 1024;

    private static final int MIN_CACHE_ENTRIES = 4;

    private DirectMemory() {}

    public static long requestBytes(boolean hasTieredStorage) {
        return hasTieredStorage ? LIMIT_BYTES / 8 * 3 : LIMIT_BYTES / 2;
    }

    public static long responseBytes() {
        return LIMIT_BYTES / 8;
    }

    /// Returns the size of the largest buffer that is worth trying to allocate.
    static long bufferBytesMax() {
        return LIMIT_BYTES / 4 * 3;
    }

    /// Returns the maximum memory that a buffer takes from the allocator. A pooled buffer is
    /// rounded up to its size class, and only powers of two fill a chunk without a remainder.
    public static long footprint(long bufferBytes) {
        return bufferBytes <= 1 || bufferBytes > CHUNK_BYTES
                ? bufferBytes
                : Long.highestOneBit(bufferBytes - 1) << 1;
    }

    /// Creates the allocator for `loops` event loops. An arena keeps one chunk allocated once it
    /// has been used, and each thread caches released buffers. To bound this memory when there are
    /// many loops, the loops share arenas and get smaller caches. The arenas' retained chunks then
    /// take about 1/8 of the direct memory limit, and the caches about 1/16.
    public static ByteBufAllocator allocator(int loops) {
        long cacheEntries =
                Math.max(MIN_CACHE_ENTRIES, LIMIT_BYTES / 16 / loops / CACHE_ENTRY_BYTES);
        return new PooledByteBufAllocator(
                true,
                0,
                Math.clamp(LIMIT_BYTES / 8 / CHUNK_BYTES, 1, loops),
                PooledByteBufAllocator.defaultPageSize(),
                PooledByteBufAllocator.defaultMaxOrder(),
                Math.clamp(cacheEntries, 0, PooledByteBufAllocator.defaultSmallCacheSize()),
                Math.clamp(cacheEntries, 0, PooledByteBufAllocator.defaultNormalCacheSize()),
                false);
    }
}
