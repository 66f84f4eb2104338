package dev.odradek.base.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The content of a file of a [DryRunDisk]. The bytes before the first written position are read
/// from the real file, and the rest from memory. The length is fixed when the file is first used,
/// so later appends by another process are not visible.
///
/// Thread-safe.
final class DryRunContent {
    private static final byte[] NOTHING = {};

    private final @Nullable Path source;

    /// The number of bytes that are read from `source`. The bytes of `tail` follow them.
    private long sourceBytes;

    private byte[] tail = NOTHING;
    private long sizeBytes;
    private boolean isOutdated;

    private DryRunContent(@Nullable Path source, long sizeBytes) {
        this.source = source;
        this.sourceBytes = sizeBytes;
        this.sizeBytes = sizeBytes;
    }

    static DryRunContent empty() {
        return new DryRunContent(null, 0);
    }

    static DryRunContent of(Path source) throws IOException {
        return new DryRunContent(source, Files.size(source));
    }

    synchronized long sizeBytes() {
        return sizeBytes;
    }

    /// Whether a read has failed because another process truncated the real file.
    synchronized boolean isOutdated() {
        return isOutdated;
    }

    /// Returns a handle that needs no closing. The real file is open only during each read.
    DiskFile open(Path path) {
        return new DiskFile() {
            @Override
            public Path path() {
                return path;
            }

            @Override
            public int read(ByteBuffer target, long position) throws IOException {
                return DryRunContent.this.read(target, position);
            }

            @Override
            public void write(ByteBuffer written, long position) throws IOException {
                DryRunContent.this.write(written, position);
            }

            @Override
            public long write(ByteBuffer[] buffers, long position) throws IOException {
                long count = 0;
                for (ByteBuffer buffer : buffers) {
                    int length = buffer.remaining();
                    write(buffer, position + count);
                    count += length;
                }
                return count;
            }

            @Override
            public void truncate(long length) {
                DryRunContent.this.truncate(length);
            }

            @Override
            public long sizeBytes() {
                return DryRunContent.this.sizeBytes();
            }

            @Override
            public void force(boolean metadata) {}

            @Override
            public void close() {}
        };
    }

    synchronized int read(ByteBuffer target, long position) throws IOException {
        int length = Math.clamp(sizeBytes - position, 0, target.remaining());
        int fromSource = Math.clamp(sourceBytes - position, 0, length);
        if (fromSource > 0) {
            ByteBuffer part = target.slice(target.position(), fromSource);
            try (var channel =
                    FileChannel.open(Objects.requireNonNull(source), StandardOpenOption.READ)) {
                while (part.hasRemaining()) {
                    if (channel.read(part, position + part.position()) < 0) {
                        isOutdated = true;
                        throw new IOException(source + " was truncated while it was read");
                    }
                }
            }
            target.position(target.position() + fromSource);
        }
        if (length > fromSource) {
            target.put(tail, inTail(position + fromSource), length - fromSource);
        }
        return length;
    }

    private synchronized void write(ByteBuffer written, long position) throws IOException {
        if (position < sourceBytes) {
            var rest = ByteBuffer.allocate(Math.toIntExact(sizeBytes - position));
            read(rest, position);
            tail = rest.array();
            sourceBytes = position;
        }
        long end = Math.max(sizeBytes, position + written.remaining());
        if (inTail(end) > tail.length) {
            tail = Arrays.copyOf(tail, Math.max(inTail(end), tail.length * 2));
        }
        if (position > sizeBytes) {
            Arrays.fill(tail, inTail(sizeBytes), inTail(position), (byte) 0);
        }
        written.get(tail, inTail(position), written.remaining());
        sizeBytes = end;
    }

    private int inTail(long position) {
        return Math.toIntExact(position - sourceBytes);
    }

    private synchronized void truncate(long length) {
        sizeBytes = Math.min(sizeBytes, length);
        sourceBytes = Math.min(sourceBytes, length);
    }
}
