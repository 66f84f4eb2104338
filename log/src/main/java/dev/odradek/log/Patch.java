package dev.odradek.log;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.DiskFile;
import dev.odradek.log.segment.BatchFileScan;
import dev.odradek.log.segment.DamagedRange;
import dev.odradek.log.segment.Segment;
import dev.odradek.log.segment.SegmentFiles;
import dev.odradek.wire.record.BatchLayout;
import dev.odradek.wire.record.BatchScanner;
import dev.odradek.wire.record.RecordBatchView;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The batches of other replicas that replace a [DamagedRange], collected in a temporary file.
///
/// A valid batch with the same offset and leader epoch has the same records on every replica,
/// unless it was compacted. Replicas compact at different times, and mixing their states could
/// revive a deleted key. A patch is therefore accepted only on this evidence:
///
/// | the batches | evidence |
/// | --- | --- |
/// | fill the range exactly | their source has compacted it as far as this replica |
/// | have every offset of a range whose size is lost | the topic is not compacted |
/// | fill the range with headers that are still recognizable | they are the batches that were there |
///
/// An operator may [#giveUpTo] offsets that no replica has, or [#acceptMix].
///
/// Not thread-safe. Methods that throw [IOException] block.
public final class Patch implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(Patch.class);

    /// A part of the replacement.
    sealed interface Piece {
        /// A range of the temporary file.
        record Batches(int from, int until) implements Piece {}

        /// @param untilOffset exclusive
        record GivenUp(long fromOffset, long untilOffset) implements Piece {}
    }

    /// Why a batch was not added.
    ///
    /// @param isIntact whether it only contradicts the leader epochs of this log
    public record Misfit(String reason, boolean isIntact) {}

    private final LogState state;
    private final Disk disk;
    private final Segment segment;
    private final DamagedRange range;
    private final Path file;
    private final long fromOffset;
    private final boolean isPartOfCopy;
    private final List<Piece> pieces = new ArrayList<>();
    private final PatchEpochs epochs;
    private final boolean mayBeCompacted;
    private long nextOffset;
    private int sizeBytes;
    private boolean hasGaps;
    private boolean hasTransactions;
    private boolean isRecognized;
    private boolean hasFile;

    /// @param startOffset records below it are deleted for good, and need no replacement
    /// @param isPartOfCopy whether a [LogCopy] replaces all other batches of the log too
    Patch(
            LogState state,
            Segment segment,
            DamagedRange range,
            long startOffset,
            boolean isPartOfCopy) {
        this.isPartOfCopy = isPartOfCopy;
        this.state = state;
        this.disk = state.environment.disk();
        this.segment = segment;
        this.mayBeCompacted = state.mayBeCompacted();
        this.range = range;
        this.epochs = new PatchEpochs(state, range);
        this.file = SegmentFiles.patch(state.directory, range.fromOffset());
        this.fromOffset = Math.max(range.fromOffset(), startOffset);
        this.nextOffset = fromOffset;
    }

    public DamagedRange range() {
        return range;
    }

    /// Returns the offset from which batches are still needed.
    public long nextOffset() {
        return nextOffset;
    }

    public boolean needsMore() {
        return nextOffset < range.untilOffset();
    }

    public int sizeBytes() {
        return sizeBytes;
    }

    /// Adds the batches of a read at [#nextOffset], up to the end of the range or the first one
    /// that does not fit. An incomplete last batch is ignored.
    ///
    /// @param untilOffset where to stop within the range
    /// @return why a batch does not fit, or null
    public @Nullable Misfit add(ByteBuf records, long untilOffset) throws IOException {
        var scanner = new BatchScanner().over(records);
        int until = records.readerIndex();
        Misfit problem = null;
        while (problem == null && nextOffset < untilOffset && scanner.next()) {
            RecordBatchView batch = scanner.batch();
            if (batch.baseOffset() >= untilOffset) {
                hasGaps = true;
                nextOffset = untilOffset;
            } else if ((problem = problem(batch, nextOffset == fromOffset)) == null) {
                hasGaps |= hasGap(batch);
                hasTransactions |= batch.isTransactional();
                nextOffset = batch.nextOffset();
                until = batch.endAt();
            }
        }
        write(records.slice(records.readerIndex(), until - records.readerIndex()));
        if (hasGaps && !mayBeCompacted && showsCompaction(records)) {
            state.wasCleanedElsewhere = true;
        }
        boolean isStuck =
                until == records.readerIndex() || scanner.end() == BatchScanner.End.MALFORMED;
        return problem == null && nextOffset < untilOffset && isStuck ? invalidBatch() : problem;
    }

    /// A gap between batches proves nothing, because Kafka skips lost records too.
    private static boolean showsCompaction(ByteBuf records) {
        for (var scanner = new BatchScanner().over(records); scanner.next(); ) {
            RecordBatchView batch = scanner.batch();
            if (batch.magic() == BatchLayout.MAGIC
                    && batch.recordCount() <= batch.lastOffsetDelta()
                    && batch.isCrcValid()) {
                return true;
            }
        }
        return false;
    }

    private boolean hasGap(RecordBatchView batch) {
        if (batch.magic() == BatchLayout.MAGIC) {
            return batch.baseOffset() > nextOffset
                    || batch.recordCount() != batch.lastOffsetDelta() + 1;
        }
        // A compressed batch of an old format shows only the offset of its last record.
        return batch.isCompressed() ? mayBeCompacted : batch.baseOffset() > nextOffset;
    }

    private Misfit invalidBatch() {
        return new Misfit("has an invalid batch at offset " + nextOffset, false);
    }

    /// Leaves out the offsets from [#nextOffset] up to `untilOffset` for good.
    public void giveUpTo(long untilOffset) {
        pieces.add(new Piece.GivenUp(nextOffset, untilOffset));
        nextOffset = untilOffset;
    }

    public boolean givesUp() {
        return pieces.stream().anyMatch(Piece.GivenUp.class::isInstance);
    }

    /// Discards the batches.
    public void clear() {
        pieces.clear();
        nextOffset = fromOffset;
        sizeBytes = 0;
        hasGaps = false;
        hasTransactions = false;
        epochs.clear();
    }

    private @Nullable Misfit problem(RecordBatchView batch, boolean isFirst) {
        long lowest = !isFirst ? nextOffset : range.fromPosition() == 0 ? 0 : range.fromOffset();
        if (!batch.isCrcValid()
                || batch.baseOffset() < lowest
                || batch.lastOffset() < nextOffset
                || batch.lastOffset() >= range.untilOffset()) {
            return invalidBatch();
        }
        return epochs.add(batch) instanceof String conflict ? new Misfit(conflict, true) : null;
    }

    PatchEpochs epochs() {
        return epochs;
    }

    private void write(ByteBuf batches) throws IOException {
        if (!batches.isReadable()) {
            return;
        }
        if (sizeBytes > Integer.MAX_VALUE - batches.readableBytes()) {
            throw new RepairException(
                    "the batches for " + range.offsets() + " exceed the maximum segment size");
        }
        state.health.checkSpareBytes(disk, batches.readableBytes());
        if (!hasFile) {
            hasFile = true;
            state.segmentsPendingDeletion.incrementAndGet();
        }
        try (DiskFile out = disk.open(file, Disk.Access.WRITE)) {
            out.write(batches.nioBuffer(), sizeBytes);
        }
        pieces.add(new Piece.Batches(sizeBytes, sizeBytes + batches.readableBytes()));
        sizeBytes += batches.readableBytes();
    }

    /// Decides whether the batches may replace the range. Called once, when none is needed.
    public boolean accept() throws IOException {
        boolean isSizeLost =
                range.untilPosition() == segment.sizeBytes() || fromOffset > range.fromOffset();
        boolean hasNoRecords = fromOffset >= range.untilOffset();
        return hasNoRecords
                || isPartOfCopy
                || (!hasGaps
                        && (givesUp()
                                || sizeBytes == range.sizeBytes()
                                || (isSizeLost && !state.config.compaction().enabled())))
                || (sizeBytes > 0 && (acceptRecognized() || sizeBytes == range.sizeBytes()))
                || (givesUp() && acceptMix());
    }

    /// Decides whether batches that were not accepted are better than none, for an operator who
    /// would otherwise give them up. No transaction may be involved, because each replica removes
    /// markers at its own time.
    public boolean acceptMix() throws IOException {
        return mayBeCompacted
                && !hasTransactions
                && new BoundarySnapshots(state).decidedBefore(segment, range.fromOffset())
                        == range.fromOffset();
    }

    /// Whether the batches may have records that this replica's cleaner had removed.
    boolean needsCompaction() {
        return mayBeCompacted && sizeBytes > 0 && !isRecognized;
    }

    /// Selects the batches whose headers the damaged bytes still show. A replica that has compacted
    /// less also returns others.
    private boolean acceptRecognized() throws IOException {
        long position = range.fromPosition();
        var recognized = new ArrayList<Piece>();
        try (var old = SegmentBytes.of(segment);
                DiskFile fetched = disk.open(file, Disk.Access.READ);
                var scan =
                        new BatchFileScan(fetched, 0, sizeBytes, BatchFileScan.SCAN_CHUNK_BYTES)) {
            while (position < range.untilPosition() && scan.next()) {
                if (isRecognized(scan.batch(), old.tolerant(), position)) {
                    recognized.add(new Piece.Batches(scan.position(), scan.nextPosition()));
                    position += scan.batch().sizeBytes();
                }
            }
        }
        isRecognized = !recognized.isEmpty() && position == range.untilPosition();
        if (isRecognized) {
            pieces.clear();
            pieces.addAll(recognized);
        }
        return isRecognized;
    }

    /// Whether the headers differ in at most one byte. Those of different batches, or of different
    /// results of compaction, differ in their CRCs and in a length, offset or timestamp.
    private static boolean isRecognized(RecordBatchView batch, DiskFile old, long position)
            throws IOException {
        var header = ByteBuffer.allocate(Math.min(BatchLayout.HEADER_BYTES, batch.sizeBytes()));
        old.read(header, position);
        int differences = 0;
        for (int i = 0; i < header.capacity(); i++) {
            differences += header.get(i) == batch.buffer().getByte(batch.at() + i) ? 0 : 1;
        }
        return differences <= 1;
    }

    List<Piece> pieces() {
        return pieces;
    }

    Path file() {
        return file;
    }

    /// Deletes the temporary file.
    @Override
    public void close() {
        if (!hasFile) {
            return;
        }
        hasFile = false;
        try {
            disk.delete(file);
            state.segmentsPendingDeletion.decrementAndGet();
        } catch (IOException e) {
            log.warn(
                    "Failed to delete {}; it will be deleted at the next startup: {}",
                    file,
                    e.toString());
        }
    }
}
