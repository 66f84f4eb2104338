package dev.odradek.log.segment;

import static dev.odradek.wire.record.BatchLayout.ANY_MAGIC_BYTES;
import static dev.odradek.wire.record.BatchLayout.ATTRIBUTES_AT;
import static dev.odradek.wire.record.BatchLayout.HEADER_BYTES;
import static dev.odradek.wire.record.BatchLayout.LENGTH_AT;
import static dev.odradek.wire.record.BatchLayout.MAGIC;
import static dev.odradek.wire.record.BatchLayout.MAGIC_AT;
import static dev.odradek.wire.record.BatchLayout.PREFIX_BYTES;

import dev.odradek.base.disk.DiskFile;
import dev.odradek.wire.record.BatchLayout;
import dev.odradek.wire.record.RecordBatchView;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import java.io.IOException;
import java.util.zip.CRC32C;

/// Iterates over the batches of a segment file, reading in chunks. [#next] reads only headers;
/// [#nextWhole] loads whole batches and verifies their CRC.
///
/// Uses one chunk of memory. A larger batch is loaded whole up to [#WHOLE_BYTES_MAX]. Beyond that,
/// only its header is available and its CRC is computed incrementally, so a corrupt length field
/// cannot exhaust memory.
public final class BatchFileScan implements AutoCloseable {
    /// The chunk size for a lookup between two index entries.
    public static final int LOOKUP_CHUNK_BYTES = 4096;

    /// The chunk size for sequential scans.
    public static final int SCAN_CHUNK_BYTES = 256 * 1024;

    /// The largest batch that [#nextWhole] loads into memory.
    public static final int WHOLE_BYTES_MAX = 128 * 1024 * 1024;

    /// The reason why the scan ended.
    public enum End {
        NOT_YET,
        /// The last batch ends exactly at the end of the range.
        COMPLETE,
        /// The range ends inside a batch.
        CUT_OFF,
        /// The batch header is invalid.
        MALFORMED,
        /// The batch content does not match its CRC.
        CRC_MISMATCH
    }

    private final DiskFile file;
    private final int until;
    private final RecordBatchView view = new RecordBatchView();
    private ByteBuf window;
    private int windowAt;
    private int windowBytes;
    private int position;
    private int next;
    private End end = End.NOT_YET;

    /// @param from the position of the first batch
    /// @param until the exclusive end position, at most the file size
    public BatchFileScan(DiskFile file, int from, int until, int chunkBytes) {
        this.file = file;
        this.until = until;
        this.window = PooledByteBufAllocator.DEFAULT.directBuffer(chunkBytes, Integer.MAX_VALUE);
        this.position = from;
        this.next = from;
        this.windowAt = from;
    }

    /// Advances to the next batch and reads its header into [#batch].
    ///
    /// @return false if the scan has ended; [#end] gives the reason
    public boolean next() throws IOException {
        if (end != End.NOT_YET) {
            return false;
        }
        int left = until - next;
        if (left < ANY_MAGIC_BYTES) {
            return end(left == 0 ? End.COMPLETE : End.CUT_OFF);
        }
        load(next, Math.min(left, HEADER_BYTES), Math.min(left, window.capacity()));
        int at = next - windowAt;
        int sizeBytesMin = BatchLayout.sizeBytesMin(window.getByte(at + MAGIC_AT));
        int length = window.getInt(at + LENGTH_AT);
        if (sizeBytesMin < 0 || length < sizeBytesMin - PREFIX_BYTES) {
            return end(End.MALFORMED);
        }
        if (length > left - PREFIX_BYTES) {
            return end(End.CUT_OFF);
        }
        view.wrapHeader(window, at);
        position = next;
        next += PREFIX_BYTES + length;
        return true;
    }

    /// Advances to the next batch, loads it and verifies its CRC.
    ///
    /// @return false if there is no further valid batch; [#end] gives the reason
    public boolean nextWhole() throws IOException {
        if (!next()) {
            return false;
        }
        int sizeBytes = next - position;
        boolean valid;
        if (sizeBytes <= WHOLE_BYTES_MAX) {
            loadWhole();
            valid = view.isCrcValid();
        } else {
            valid = view.magic() == MAGIC && longCrc() == view.crc();
        }
        if (!valid) {
            next = position;
            return end(End.CRC_MISMATCH);
        }
        return true;
    }

    /// Loads the whole current batch after [#next].
    public void loadWhole() throws IOException {
        int sizeBytes = next - position;
        load(
                position,
                sizeBytes,
                Math.min(until - position, Math.max(sizeBytes, window.capacity())));
        view.wrap(window, position - windowAt);
    }

    /// Returns the current batch. The view is reused, and is valid only until the scan advances.
    public RecordBatchView batch() {
        return view;
    }

    /// Whether all of [#batch] is in memory after [#nextWhole].
    public boolean isWhole() {
        return next - position <= WHOLE_BYTES_MAX;
    }

    /// Returns the position of [#batch] in the file.
    public int position() {
        return position;
    }

    /// Returns the position of the next batch, which is the end of the last valid one.
    public int nextPosition() {
        return next;
    }

    public End end() {
        return end;
    }

    @Override
    public void close() {
        window.release();
    }

    private boolean end(End reason) {
        end = reason;
        return false;
    }

    /// Ensures that `[at, at + bytes)` is in the window, by reading `readBytes` if necessary.
    private void load(int at, int bytes, int readBytes) throws IOException {
        if (at >= windowAt && at + bytes <= windowAt + windowBytes) {
            return;
        }
        if (window.capacity() < bytes) {
            window.release();
            window = PooledByteBufAllocator.DEFAULT.directBuffer(bytes, Integer.MAX_VALUE);
        }
        windowAt = at;
        windowBytes = readBytes;
        window.setIndex(0, readBytes);
        int count = file.read(window.internalNioBuffer(0, readBytes), at);
        if (count < readBytes) {
            windowBytes = count;
            throw new java.io.EOFException(
                    file.path()
                            + " ends at byte "
                            + (at + count)
                            + ", expected at least "
                            + until
                            + " bytes");
        }
    }

    private int longCrc() throws IOException {
        CRC32C crc = new CRC32C();
        int at = position + ATTRIBUTES_AT;
        ByteBuf piece = PooledByteBufAllocator.DEFAULT.directBuffer(SCAN_CHUNK_BYTES);
        try {
            while (at < next) {
                int bytes = Math.min(SCAN_CHUNK_BYTES, next - at);
                if (file.read(piece.internalNioBuffer(0, bytes), at) < bytes) {
                    throw new java.io.EOFException(file.path() + " ends before byte " + next);
                }
                crc.update(piece.nioBuffer(0, bytes));
                at += bytes;
            }
        } finally {
            piece.release();
        }
        return (int) crc.getValue();
    }
}
