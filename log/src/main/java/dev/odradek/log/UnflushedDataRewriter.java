package dev.odradek.log;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.FileLease;
import dev.odradek.log.segment.Segment;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Rewrites in place the data that an earlier process wrote but did not flush. Writeback of that
/// data may have failed, and the process may have died before it could record the failure. The page
/// cache then still has the data, but a flush alone would write nothing and succeed.
///
/// The log's lock is held for one chunk of a file at a time. Each chunk first checks that the file
/// still belongs to the log, because truncation, deletion or compaction may run in between.
final class UnflushedDataRewriter {
    private final LogState state;

    UnflushedDataRewriter(LogState state) {
        this.state = state;
    }

    /// The byte range of a file to rewrite.
    private record ByteRange(FileLease lease, long from, long until) {}

    /// @param offset the offset of the first batch to rewrite
    /// @param sealed whether to rewrite the indexes too
    void rewrite(Segment segment, long offset, boolean sealed) throws IOException {
        List<ByteRange> ranges = new ArrayList<>();
        try {
            state.lock.lock();
            try {
                if (isRemoved(segment)) {
                    return;
                }
                long from = segment.positionOf(offset);
                ranges.add(range(segment.logFile(), from, segment.sizeBytes()));
                if (sealed) {
                    for (Path index : segment.indexes().files()) {
                        ranges.add(range(index, 0, Long.MAX_VALUE));
                    }
                }
            } finally {
                state.lock.unlock();
            }
            for (ByteRange each : ranges) {
                rewrite(segment, each);
            }
        } finally {
            ranges.forEach(each -> each.lease().release());
        }
    }

    private boolean isRemoved(Segment segment) {
        return state.health.isClosed() || segment.isRetired();
    }

    private ByteRange range(Path file, long from, long until) throws IOException {
        FileLease lease = state.environment.handles().leaseExisting(file);
        try {
            return new ByteRange(lease, from, Math.min(until, lease.file().sizeBytes()));
        } catch (IOException | RuntimeException e) {
            lease.release();
            throw e;
        }
    }

    private void rewrite(Segment segment, ByteRange range) throws IOException {
        long at = range.from();
        var chunk =
                ByteBuffer.allocate(Math.clamp(range.until() - at, 0, Disk.REWRITE_CHUNK_BYTES));
        int bytes;
        do {
            bytes = rewriteChunk(segment, range, chunk, at);
            at += bytes;
        } while (bytes > 0);
    }

    /// @return the number of bytes rewritten, or 0 at the end of the range or of a file that has
    ///   shrunk
    private int rewriteChunk(Segment segment, ByteRange range, ByteBuffer chunk, long at)
            throws IOException {
        state.lock.lock();
        try {
            if (isRemoved(segment)) {
                return 0;
            }
            chunk.clear().limit(Math.clamp(range.until() - at, 0, chunk.capacity()));
            int bytes = range.lease().file().read(chunk, at);
            range.lease().file().write(chunk.flip(), at);
            return bytes;
        } finally {
            state.lock.unlock();
        }
    }
}
