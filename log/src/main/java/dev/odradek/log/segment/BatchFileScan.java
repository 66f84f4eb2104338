package dev.odradek.log.segment;

import static dev.odradek.wire.record.BatchLayout.ANY_MAGIC_BYTES;
import static dev.odradek.wire.record.BatchLayout.ATTRIBUTES_AT;
import static dev.odradek.wire.record.BatchLayout.HEADER_BYTES;
import static dev.odradek.wire.record.BatchLayout.LENGTH_AT;
import static dev.odradek.wire.record.BatchLayout.MAGIC;
import static dev.odradek.wire.record.BatchLayout.MAGIC_AT;
import static dev.odradek.wire.record.BatchLayout.PREFIX_BYTES;

import dev.odradek.base.check.TaskResources;
import dev.odradek.base.disk.DiskFile;
import dev.odradek.wire.record.BatchLayout;
import dev.odradek.wire.record.RecordBatchView;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// Iterates over the batches of a segment file, reading in chunks. [#next] reads only headers;
/// [#nextWhole] loads whole batches and verifies their CRC.
///
/// Uses one chunk of memory. A larger batch is loaded whole up to [#WHOLE_BYTES_MAX]. Beyond that,
/// only its header is available and its CRC is computed incrementally, so a corrupt length field
/// cannot exhaust memory.
///
/// The scan of a [Segment] also checks that the offsets ascend, because no CRC covers them.
public final class BatchFileScan implements AutoCloseable {
    /// The chunk size for a lookup between two index entries.
    public static final int LOOKUP_CHUNK_BYTES = 4096;

    /// The chunk size for sequential scans.
    public static final int SCAN_CHUNK_BYTES = 256 * 1024;

    /// The largest batch that [#nextWhole] loads into memory.
    public static final int WHOLE_BYTES_MAX = 128 * 1024 * 1024;

    /// The longest damaged range that [#skipDamage] crosses. Without a limit it would read all the
    /// zeros of a segment that Kafka has preallocated.
    public static final int DAMAGE_BYTES_MAX = 16 * 1024 * 1024;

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
        CRC_MISMATCH,
        /// The offsets of the batch do not fit between those of its neighbors.
        OUT_OF_ORDER
    }

    /// The fields of a batch that its CRC does not cover.
    public record Header(long baseOffset, int leaderEpoch) {
        public static Header of(RecordBatchView batch) {
            return new Header(batch.baseOffset(), batch.partitionLeaderEpoch());
        }
    }

    private enum Checksum {
        UNCHECKED,
        VALID,
        INVALID
    }

    private static final long UNKNOWN = -1;

    private final @Nullable Segment segment;
    private final DiskFile file;
    private final int until;
    private final RecordBatchView view = new RecordBatchView();
    private final int chunkBytes;
    private ByteBuf window;
    // The current header, once the window has moved on to the next.
    private @Nullable ByteBuf savedHeader;
    private int windowAt;
    private int windowBytes;
    private int position;
    private int next;
    private End end = End.NOT_YET;
    // The offset after the previous batch.
    private long nextOffset = UNKNOWN;
    // What is known of the batch between `position` and `next`; VALID if there is none.
    private Checksum checksum = Checksum.VALID;

    /// @param from the position of the first batch
    /// @param until the exclusive end position, at most the file size
    public BatchFileScan(DiskFile file, int from, int until, int chunkBytes) {
        this(null, file, from, until, chunkBytes);
    }

    BatchFileScan(@Nullable Segment segment, DiskFile file, int from, int until, int chunkBytes) {
        this.segment = segment;
        this.file = file;
        this.until = until;
        this.chunkBytes = chunkBytes;
        this.window = PooledByteBufAllocator.DEFAULT.directBuffer(chunkBytes, Integer.MAX_VALUE);
        this.position = from;
        this.next = from;
        this.windowAt = from;
        TaskResources.acquired(this);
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
        if (segment != null && !isInOrder(segment.baseOffset())) {
            return end(End.OUT_OF_ORDER);
        }
        nextOffset = view.nextOffset();
        position = next;
        next += PREFIX_BYTES + length;
        checksum = Checksum.UNCHECKED;
        return true;
    }

    private boolean isInOrder(long segmentBaseOffset) throws IOException {
        if (view.lastOffsetDelta() < 0
                || view.lastOffset() < segmentBaseOffset
                || view.baseOffset() < nextOffset) {
            return false;
        }
        long expected = next == 0 ? segmentBaseOffset : nextOffset;
        return expected == UNKNOWN || view.baseOffset() == expected || mayBeCompacted(expected);
    }

    /// Whether compaction explains the gap before the current batch. A wrong base offset does not,
    /// which the following batch reveals; nor does a wrong length that has led past other batches.
    private boolean mayBeCompacted(long expected) throws IOException {
        boolean isMisplaced =
                headerAt(next + view.sizeBytes()) instanceof Header following
                        && HeaderRules.explainGap(
                                        expected,
                                        view.baseOffset(),
                                        view.nextOffset(),
                                        following.baseOffset())
                                == HeaderRules.GapCause.WRONG_OFFSET;
        return !isMisplaced && isPreviousValid();
    }

    /// Whether the batch that the scan last returned, if any, matches its CRC.
    private boolean isPreviousValid() throws IOException {
        if (checksum == Checksum.UNCHECKED) {
            checksum = matchesCrc() ? Checksum.VALID : Checksum.INVALID;
        }
        return checksum == Checksum.VALID;
    }

    private boolean matchesCrc() throws IOException {
        if (position >= windowAt && next <= windowAt + windowBytes) {
            return new RecordBatchView().wrap(window, position - windowAt).isCrcValid();
        }
        try (var previous = probeAt(position)) {
            return previous.nextVerified();
        }
    }

    private BatchFileScan probeAt(int at) {
        return new BatchFileScan(file, at, until, LOOKUP_CHUNK_BYTES);
    }

    /// Ends a complete scan early after all, unless compaction explains that offsets are missing
    /// after its last batch. A wrong length may have led past them.
    void verifyGapAtEnd() throws IOException {
        if (end == End.COMPLETE && !isPreviousValid()) {
            end = End.OUT_OF_ORDER;
        }
    }

    /// Whether the following header continues the offsets of the current batch, which confirms its
    /// length. The next call of [#next] reuses the read; only the header of [#batch] stays
    /// available.
    public boolean isContinued() throws IOException {
        int left = until - next;
        if (left < HEADER_BYTES || view.magic() != MAGIC) {
            return false;
        }
        if (next + HEADER_BYTES > windowAt + windowBytes) {
            if (savedHeader == null) {
                savedHeader = PooledByteBufAllocator.DEFAULT.directBuffer(HEADER_BYTES);
            }
            savedHeader.clear().writeBytes(window, position - windowAt, HEADER_BYTES);
            view.wrapHeader(savedHeader, 0);
            load(next, HEADER_BYTES, Math.min(left, chunkBytes));
        }
        return window.getLong(next - windowAt) == view.nextOffset();
    }

    /// Returns the unverified header at position `at`, or null if no batch of magic 2 starts there.
    /// Does not move the scan.
    ///
    /// @param at after the position of the current batch
    public @Nullable Header headerAt(int at) throws IOException {
        if (until - at < ANY_MAGIC_BYTES) {
            return null;
        }
        ByteBuffer header = ByteBuffer.allocate(ANY_MAGIC_BYTES);
        if (at + ANY_MAGIC_BYTES <= windowAt + windowBytes) {
            window.getBytes(at - windowAt, header);
        } else {
            file.read(header, at);
        }
        return header.get(MAGIC_AT) == MAGIC
                ? new Header(
                        header.getLong(BatchLayout.BASE_OFFSET_AT),
                        header.getInt(BatchLayout.LEADER_EPOCH_AT))
                : null;
    }

    /// Continues a scan that has ended early at the next batch with a valid CRC, which is searched
    /// byte by byte.
    ///
    /// @param fromOffset the lowest plausible base offset of that batch
    /// @param untilOffset the exclusive upper bound of its base offset
    /// @return false if there is no such batch; otherwise it starts at [#nextPosition]
    public boolean skipDamage(long fromOffset, long untilOffset) throws IOException {
        long last = Math.min(until - HEADER_BYTES, (long) next + DAMAGE_BYTES_MAX);
        for (int at = next + 1; at > 0 && at <= last; at++) {
            load(at, HEADER_BYTES, Math.min(until - at, window.capacity()));
            int magicAt = window.indexOf(at - windowAt + MAGIC_AT, windowBytes, MAGIC);
            if (magicAt < 0) {
                at = windowAt + windowBytes - MAGIC_AT - 1;
                continue;
            }
            at = windowAt + magicAt - MAGIC_AT;
            long baseOffset = window.getLong(at - windowAt);
            if (baseOffset >= fromOffset && baseOffset < untilOffset && isValidAt(at)) {
                next = at;
                nextOffset = UNKNOWN;
                checksum = Checksum.VALID;
                end = End.NOT_YET;
                return true;
            }
        }
        return false;
    }

    private boolean isValidAt(int at) throws IOException {
        try (var candidate = probeAt(at)) {
            return candidate.nextVerified() && !candidate.hasZeroedOffset();
        }
    }

    /// Whether zeros that end within the header may have changed the base offset of the current
    /// batch, which follows damage.
    private boolean hasZeroedOffset() throws IOException {
        return view.baseOffset() == 0
                || (headerAt(next) instanceof Header following
                        && HeaderRules.isZeroed(
                                view.baseOffset(),
                                following.baseOffset() - view.lastOffsetDelta() - 1));
    }

    /// Advances to the next batch, loads it and verifies its CRC.
    ///
    /// @return false if there is no further valid batch; [#end] gives the reason
    public boolean nextWhole() throws IOException {
        return next() && verifyWhole();
    }

    /// Loads and verifies the current batch after [#next], as [#nextWhole] does.
    public boolean verifyWhole() throws IOException {
        return verify(WHOLE_BYTES_MAX);
    }

    /// Like [#nextWhole], but of a batch larger than [#SCAN_CHUNK_BYTES], only the header may be
    /// available.
    public boolean nextVerified() throws IOException {
        return next() && verify();
    }

    /// Verifies the current batch after [#next], as [#nextVerified] does.
    ///
    /// @return false if it is invalid; the scan has then ended before it
    public boolean verify() throws IOException {
        return verify(SCAN_CHUNK_BYTES);
    }

    private boolean verify(int loadedBytesMax) throws IOException {
        checksum = Checksum.VALID;
        int sizeBytes = next - position;
        boolean valid;
        if (sizeBytes <= (view.magic() == MAGIC ? loadedBytesMax : WHOLE_BYTES_MAX)) {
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

    /// Whether the scan has ended before the end of its range.
    public boolean hasEndedEarly() {
        return end != End.NOT_YET && end != End.COMPLETE;
    }

    /// Describes why the scan of a segment [#hasEndedEarly].
    public DamagedSegmentException damage() {
        return new DamagedSegmentException(Objects.requireNonNull(segment), next, end.toString());
    }

    /// Throws the [#damage] if the scan [#hasEndedEarly].
    public void checkIntact() throws DamagedSegmentException {
        if (hasEndedEarly()) {
            throw damage();
        }
    }

    @Override
    public void close() {
        TaskResources.released(this);
        window.release();
        if (savedHeader != null) {
            savedHeader.release();
        }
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
            throw shortened(at + count);
        }
    }

    private IOException shortened(int fileBytes) {
        String problem = "ends at byte " + fileBytes + ", expected at least " + until + " bytes";
        return segment == null
                ? new EOFException(file.path() + " " + problem)
                : new DamagedSegmentException(segment, next, "the file " + problem);
    }

    private int longCrc() throws IOException {
        CRC32C crc = new CRC32C();
        int at = position + ATTRIBUTES_AT;
        ByteBuf piece = PooledByteBufAllocator.DEFAULT.directBuffer(SCAN_CHUNK_BYTES);
        try {
            while (at < next) {
                int bytes = Math.min(SCAN_CHUNK_BYTES, next - at);
                int count = file.read(piece.internalNioBuffer(0, bytes), at);
                if (count < bytes) {
                    throw shortened(at + count);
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
