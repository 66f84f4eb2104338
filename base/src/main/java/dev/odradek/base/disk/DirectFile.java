package dev.odradek.base.disk;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads a file with `O_DIRECT`, through a buffer that has the required alignment.
///
/// Only the opening thread may use it.
final class DirectFile implements ReadOnlyFile {
    private static final Logger log = LoggerFactory.getLogger(DirectFile.class);
    private static final int TRANSFER_BYTES = 256 * 1024;
    private static final @Nullable OpenOption DIRECT = directOption();

    /// By device number. Finding the file system of a path reads the whole mount table.
    private static final Map<Object, Long> BLOCK_BYTES = new ConcurrentHashMap<>();

    private final DiskFile cached;
    private final FileChannel direct;
    private final int blockBytes;
    private final Arena arena = Arena.ofConfined();
    private final ByteBuffer blocks;

    private DirectFile(DiskFile cached, FileChannel direct, int blockBytes) {
        this.cached = cached;
        this.direct = direct;
        this.blockBytes = blockBytes;
        this.blocks =
                arena.allocate(alignUp(TRANSFER_BYTES) + blockBytes, blockBytes).asByteBuffer();
    }

    /// @param cached the file, opened for ordinary reads; closed with the result
    /// @return `cached` if its file system does not support direct I/O
    static DiskFile around(DiskFile cached) {
        Path path = cached.path();
        try {
            long blockBytes = blockBytes(path);
            if (DIRECT != null
                    && Long.bitCount(blockBytes) == 1
                    && blockBytes <= Integer.MAX_VALUE / 4) {
                var direct = FileChannel.open(path, StandardOpenOption.READ, DIRECT);
                return new DirectFile(cached, direct, (int) blockBytes);
            }
        } catch (IOException | UnsupportedOperationException e) {
            log.debug("Reading {} through the page cache: {}", path, e.toString());
        }
        return cached;
    }

    private static long blockBytes(Path path) throws IOException {
        Object device = Files.getAttribute(path, "unix:dev");
        Long known = BLOCK_BYTES.get(device);
        if (known == null) {
            known = Files.getFileStore(path).getBlockSize();
            BLOCK_BYTES.put(device, known);
        }
        return known;
    }

    /// The option is in `jdk.unsupported`, which the compiler rejects and a runtime may lack.
    private static @Nullable OpenOption directOption() {
        try {
            Class<?> options = Class.forName("com.sun.nio.file.ExtendedOpenOption");
            return (OpenOption) options.getField("DIRECT").get(null);
        } catch (ReflectiveOperationException e) {
            log.debug("Direct I/O is not available: {}", e.toString());
            return null;
        }
    }

    @Override
    public Path path() {
        return cached.path();
    }

    @Override
    public int read(ByteBuffer target, long position) throws IOException {
        int start = target.position();
        try {
            boolean hasMore = true;
            while (hasMore && target.hasRemaining()) {
                hasMore = transfer(target, position + target.position() - start);
            }
        } catch (IOException e) {
            // Some file systems accept the flag, and reject the reads. An error of the device
            // recurs here.
            log.debug("Reading {} through the page cache: {}", path(), e.toString());
            cached.read(target, position + target.position() - start);
        }
        return target.position() - start;
    }

    /// @return false at the end of the file
    private boolean transfer(ByteBuffer target, long position) throws IOException {
        int skipped = (int) (position % blockBytes);
        int wanted = Math.min(target.remaining(), TRANSFER_BYTES);
        int read = direct.read(blocks.clear().limit(alignUp(skipped + wanted)), position - skipped);
        int copied = Math.clamp(read - skipped, 0, wanted);
        target.put(blocks.slice(copied == 0 ? 0 : skipped, copied));
        return copied > 0;
    }

    private int alignUp(int bytes) {
        return Math.ceilDiv(bytes, blockBytes) * blockBytes;
    }

    @Override
    public long sizeBytes() throws IOException {
        return cached.sizeBytes();
    }

    @Override
    public void close() throws IOException {
        try (cached;
                direct) {
            arena.close();
        }
    }
}
