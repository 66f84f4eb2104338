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
final class RepeatedWrites {
    private final LogState state;

    RepeatedWrites(LogState state) {
        this.state = state;
    }

    /// The byte range of a file to rewrite.
    private record Stretch(FileLease lease, long from, long until) {}

    /// @param offset the offset of the first batch to rewrite
    /// @param sealed whether to rewrite the indexes too
    void repeat(Segment segment, long offset, boolean sealed) throws IOException {
        List<Stretch> stretches = new ArrayList<>();
        try {
            state.lock.lock();
            try {
                if (isGone(segment)) {
                    return;
                }
                long from = segment.positionOf(offset);
                stretches.add(stretch(segment.logFile(), from, segment.sizeBytes()));
                if (sealed) {
                    for (Path index : segment.indexes().files()) {
                        stretches.add(stretch(index, 0, Long.MAX_VALUE));
                    }
                }
            } finally {
                state.lock.unlock();
            }
            for (Stretch each : stretches) {
                repeat(segment, each);
            }
        } finally {
            stretches.forEach(each -> each.lease().release());
        }
    }

    private boolean isGone(Segment segment) {
        return state.health.isClosed() || segment.isRetired();
    }

    private Stretch stretch(Path file, long from, long until) throws IOException {
        FileLease lease = state.environment.handles().leaseExisting(file);
        return new Stretch(lease, from, Math.min(until, lease.file().sizeBytes()));
    }

    private void repeat(Segment segment, Stretch stretch) throws IOException {
        long at = stretch.from();
        var part = ByteBuffer.allocate(Math.clamp(stretch.until() - at, 0, Disk.REWRITTEN_BYTES));
        int bytes;
        do {
            bytes = repeatPart(segment, stretch, part, at);
            at += bytes;
        } while (bytes > 0);
    }

    /// @return the number of bytes rewritten, or 0 at the end of the range or of a file that has
    ///   shrunk
    private int repeatPart(Segment segment, Stretch stretch, ByteBuffer part, long at)
            throws IOException {
        state.lock.lock();
        try {
            if (isGone(segment)) {
                return 0;
            }
            part.clear().limit(Math.clamp(stretch.until() - at, 0, part.capacity()));
            int bytes = stretch.lease().file().read(part, at);
            stretch.lease().file().write(part.flip(), at);
            return bytes;
        } finally {
            state.lock.unlock();
        }
    }
}
