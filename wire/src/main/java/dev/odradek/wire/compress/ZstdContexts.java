package dev.odradek.wire.compress;

import com.github.luben.zstd.ZstdCompressCtx;
import com.github.luben.zstd.ZstdDecompressCtx;

/// A small pool of native zstd contexts, because creating one costs more than compressing a small
/// batch.
///
/// Thread-safe; an acquired context belongs to one caller at a time.
final class ZstdContexts {
    private static final int POOLED_PER_PROCESSOR = 2;

    // A context retains its window's memory, so it is not pooled after processing more than this
    // many uncompressed bytes.
    private static final long POOLED_OUTPUT_BYTES_MAX = 1024 * 1024;

    private static final ReusePool<ZstdDecompressCtx> DECOMPRESS =
            new ReusePool<>(POOLED_PER_PROCESSOR);
    private static final ReusePool<ZstdCompressCtx> COMPRESS =
            new ReusePool<>(POOLED_PER_PROCESSOR);

    private ZstdContexts() {}

    static ZstdDecompressCtx acquireDecompress() {
        ZstdDecompressCtx context = DECOMPRESS.poll();
        return context == null ? new ZstdDecompressCtx() : context;
    }

    static void release(ZstdDecompressCtx context, long outputBytes) {
        if (outputBytes > POOLED_OUTPUT_BYTES_MAX) {
            context.close();
            return;
        }
        context.reset();
        if (!DECOMPRESS.offer(context)) {
            context.close();
        }
    }

    static ZstdCompressCtx acquireCompress() {
        ZstdCompressCtx context = COMPRESS.poll();
        return context == null ? new ZstdCompressCtx() : context;
    }

    static void release(ZstdCompressCtx context, long inputBytes) {
        if (inputBytes > POOLED_OUTPUT_BYTES_MAX) {
            context.close();
            return;
        }
        context.reset();
        if (!COMPRESS.offer(context)) {
            context.close();
        }
    }
}
