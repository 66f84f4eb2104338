package dev.odradek.log.compact;

import dev.odradek.base.check.TaskResources;
import dev.odradek.base.disk.FileLease;
import dev.odradek.log.segment.BatchFileScan;
import dev.odradek.log.segment.BatchPosition;
import dev.odradek.log.segment.Segment;
import dev.odradek.wire.record.RecordBatchView;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// Iterates over the complete batches of a sealed segment and verifies their CRCs. The check is
/// needed because a rewritten batch gets a new CRC, which would otherwise hide existing corruption.
final class SegmentScan implements AutoCloseable {
    private final Segment segment;
    private final FileLease lease;
    private final @Nullable BatchFileScan scan;

    private SegmentScan(Segment segment, FileLease lease, @Nullable BatchFileScan scan) {
        this.segment = segment;
        this.lease = lease;
        this.scan = scan;
        if (scan != null) {
            // A throttled cleaning continues in a later task.
            TaskResources.released(scan);
        }
    }

    /// @param fromOffset the scan starts at the first batch that ends at or after this offset
    /// @throws CleaningAbortedException if the segment was removed from the log
    static SegmentScan open(Segment segment, long fromOffset, int chunkBytes) throws IOException {
        FileLease lease = segment.leaseLog();
        if (lease == null) {
            throw new CleaningAbortedException(segment + " was removed from the log");
        }
        boolean opened = false;
        try {
            int size = segment.sizeBytes();
            BatchPosition first =
                    fromOffset <= segment.baseOffset()
                            ? null
                            : segment.find(lease, fromOffset, size);
            BatchFileScan scan = null;
            if (fromOffset <= segment.baseOffset()) {
                scan = segment.scan(lease, 0, size, chunkBytes);
            } else if (first != null) {
                scan = segment.scan(lease, first.position(), size, chunkBytes);
            }
            opened = true;
            return new SegmentScan(segment, lease, scan);
        } finally {
            if (!opened) {
                lease.release();
            }
        }
    }

    /// Advances to the next batch.
    ///
    /// @return false after the last batch
    /// @throws UncleanableLogException if the next batch is corrupt or too large
    boolean next() throws IOException {
        if (scan == null) {
            return false;
        }
        if (!scan.nextWhole()) {
            if (scan.hasEndedEarly()) {
                throw new UncleanableLogException(
                        segment.logFile()
                                + " is corrupt at byte "
                                + scan.nextPosition()
                                + " ("
                                + scan.end()
                                + ")",
                        scan.damage());
            }
            return false;
        }
        if (!scan.isWhole()) {
            throw new UncleanableLogException(
                    segment.logFile()
                            + " has a batch of "
                            + scan.batch().sizeBytes()
                            + " bytes at byte "
                            + scan.position()
                            + ", which exceeds the maximum of "
                            + BatchFileScan.WHOLE_BYTES_MAX);
        }
        return true;
    }

    /// Returns the exception to throw when the records of the current batch cannot be parsed.
    UncleanableLogException unreadable(RuntimeException cause) {
        return new UncleanableLogException(
                segment.logFile()
                        + " has an unreadable batch at offset "
                        + batch().baseOffset()
                        + ": "
                        + cause.getMessage());
    }

    RecordBatchView batch() {
        if (scan == null) {
            throw new IllegalStateException("there is no current batch");
        }
        return scan.batch();
    }

    @Override
    public void close() {
        if (scan != null) {
            scan.close();
        }
        lease.release();
    }
}
