package dev.odradek.log;

import dev.odradek.base.disk.DiskFile;
import dev.odradek.base.disk.FileLease;
import dev.odradek.log.segment.Segment;
import dev.odradek.log.verify.TolerantFile;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import org.jspecify.annotations.Nullable;

/// The `.log` file of a damaged segment as its readers see it, which may be a file that has been
/// deleted.
///
/// @param lease null if the file is missing, or the segment was removed from the log
record SegmentBytes(Segment segment, @Nullable FileLease lease) implements AutoCloseable {
    static SegmentBytes of(Segment segment) throws IOException {
        try {
            return new SegmentBytes(segment, segment.leaseLog());
        } catch (NoSuchFileException e) {
            return new SegmentBytes(segment, null);
        }
    }

    @Nullable DiskFile fileIfExists() {
        return lease == null ? null : lease.file();
    }

    TolerantFile tolerant() {
        return new TolerantFile(segment.logFile(), fileIfExists());
    }

    @Override
    public void close() {
        if (lease != null) {
            lease.release();
        }
    }
}
