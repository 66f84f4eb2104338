package dev.odradek.log;

import dev.odradek.base.check.Invariant;
import dev.odradek.base.disk.FileLease;
import dev.odradek.log.index.AbortedTransaction;
import dev.odradek.log.segment.BatchFileScan;
import dev.odradek.log.segment.BatchPosition;
import dev.odradek.log.segment.Segment;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The region of a segment file returned by a read. It consists of batches: the first may start
/// before the requested offset and the last may be incomplete. The slice holds the file open; the
/// receiver must call [#release] exactly once.
public final class LogSlice implements LogRead, FileRecords {
    public static final long UNKNOWN_OFFSET = -1;

    /// The [#availableBytes] of a read that is too far behind the end of the log to count them.
    public static final int BACKLOG_BYTES = Integer.MAX_VALUE;

    /// The log that a slice was read from.
    ///
    /// @param untilOffset the bound of the read
    record Origin(LogHealth health, TruncationWatch watch, long untilOffset) {}

    private final @Nullable FileLease lease;
    private final int position;
    private final int sizeBytes;
    private final long nextOffset;
    private final @Nullable Segment segment;
    private final LogOffsets offsets;
    private final List<AbortedTransaction> abortedTransactions;
    private final int availableBytes;
    private final @Nullable Origin origin;

    LogSlice(
            @Nullable FileLease lease,
            int position,
            int sizeBytes,
            long nextOffset,
            @Nullable Segment segment,
            LogOffsets offsets,
            List<AbortedTransaction> abortedTransactions,
            int availableBytes,
            @Nullable Origin origin) {
        this.lease = lease;
        this.position = position;
        this.sizeBytes = sizeBytes;
        this.nextOffset = nextOffset;
        this.segment = segment;
        this.offsets = offsets;
        this.abortedTransactions = abortedTransactions;
        this.availableBytes = availableBytes;
        this.origin = origin;
    }

    static LogSlice empty(LogOffsets offsets, int availableBytes) {
        return new LogSlice(
                null, 0, 0, UNKNOWN_OFFSET, null, offsets, List.of(), availableBytes, null);
    }

    @Override
    public int sizeBytes() {
        return sizeBytes;
    }

    public boolean isEmpty() {
        return sizeBytes == 0;
    }

    /// Returns the byte position of the slice in the file.
    @Override
    public int position() {
        return position;
    }

    /// Returns the offset at which the next read continues, or [#UNKNOWN_OFFSET] if finding it
    /// takes [#wholeBatches].
    public long nextOffset() {
        return nextOffset;
    }

    /// Returns the base offset of the segment, or -1 if the slice is empty.
    public long segmentBaseOffset() {
        return segment == null ? -1 : segment.baseOffset();
    }

    /// Returns the log's offsets at the time of the read.
    public LogOffsets offsets() {
        return offsets;
    }

    /// Returns the aborted transactions that overlap the slice for a read up to
    /// [ReadBound#LAST_STABLE], otherwise an empty list.
    public List<AbortedTransaction> abortedTransactions() {
        return abortedTransactions;
    }

    /// Returns the bytes that exist from the requested batch up to the bound of the read, whether
    /// or not they fit. Returns [#BACKLOG_BYTES] if a new segment or damage lies between them, or
    /// if the read had no room at all; appends cannot add to such a read.
    public int availableBytes() {
        return availableBytes;
    }

    @Override
    public boolean isTruncated() {
        return origin != null && origin.watch().isTruncatedBelow(origin.untilOffset());
    }

    @Override
    public void onDiskError(IOException error) {
        if (origin != null) {
            var _ = origin.health().failedToRead("reading " + lease().file().path(), error);
        }
    }

    @Override
    public void onZeroCopy() {
        if (segment != null) {
            segment.onZeroCopy();
        }
    }

    /// Returns the lease on the file. The slice must not be empty.
    @Override
    public FileLease lease() {
        FileLease held = lease;
        if (held == null) {
            Invariant.check(false, "an empty slice has no file");
            throw new AssertionError();
        }
        return held;
    }

    /// Returns a scan over the batches of the slice, which must not be empty. The caller must close
    /// the scan before releasing the slice.
    ///
    /// @param chunkBytes the number of bytes to read at a time
    public BatchFileScan scan(int chunkBytes) {
        return Objects.requireNonNull(segment)
                .scan(lease(), position, position + sizeBytes, chunkBytes);
    }

    /// Returns the slice without an incomplete last batch, and with its [#nextOffset] unless its
    /// first header is damaged. The result replaces this slice, and is released in its place.
    public LogSlice wholeBatches() throws IOException {
        if (segment == null || nextOffset != UNKNOWN_OFFSET) {
            return this;
        }
        BatchPosition last = segment.findLast(lease(), position, position + sizeBytes);
        return last == null
                ? this
                : new LogSlice(
                        lease,
                        position,
                        last.position() + last.sizeBytes() - position,
                        last.lastOffset() + 1,
                        segment,
                        offsets,
                        abortedTransactions,
                        availableBytes,
                        origin);
    }

    /// Copies the slice to `target` at its writer index, and advances that index. Leaves the index
    /// unchanged if the slice [#isTruncated].
    public void readInto(ByteBuf target) throws IOException {
        if (sizeBytes == 0) {
            return;
        }
        target.ensureWritable(sizeBytes);
        int at = target.writerIndex();
        int done = 0;
        for (ByteBuffer part : target.nioBuffers(at, sizeBytes)) {
            int wanted = part.remaining();
            int count = lease().file().read(part, (long) position + done);
            done += count;
            if (count < wanted) {
                break;
            }
        }
        if (!isTruncated()) {
            target.writerIndex(at + done);
        }
    }

    /// Releases the file lease.
    @Override
    public void release() {
        if (lease != null) {
            lease.release();
        }
    }

    @Override
    public String toString() {
        return "LogSlice(segment "
                + segmentBaseOffset()
                + ", "
                + sizeBytes
                + " bytes at "
                + position
                + ")";
    }
}
