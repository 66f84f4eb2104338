package dev.odradek.log;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.DiskFile;
import dev.odradek.log.recover.DamagedFiles;
import dev.odradek.log.segment.BatchFileScan;
import dev.odradek.log.segment.Segment;
import dev.odradek.log.segment.SegmentFiles;
import dev.odradek.log.segment.SegmentFiles.Kind;
import dev.odradek.log.verify.AbortIndexAudit;
import dev.odradek.log.verify.BatchInspection;
import dev.odradek.log.verify.BatchVisitor;
import dev.odradek.log.verify.SegmentExtent;
import dev.odradek.log.verify.TransactionTracker;
import dev.odradek.wire.record.RecordBatchView;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Writes the repaired copy of a closed segment, reads it back, and builds its indexes. The copy is
/// a new file, so that neither a crash nor a bad sector affects the bytes that are still intact.
final class SegmentRewrite {
    private static final int STEP_BYTES = 4 * 1024 * 1024;

    private final LogState state;
    private final Disk disk;
    private final Segment damaged;
    private final Segment copy;
    private final BooleanSupplier isCanceled;
    private final ByteBuffer chunk = ByteBuffer.allocate(Disk.REWRITE_CHUNK_BYTES);
    private long sizeBytes;
    private boolean hasAborts;

    /// @param copy an empty segment from [SegmentSwap#create]
    SegmentRewrite(LogState state, Segment damaged, Segment copy, BooleanSupplier isCanceled) {
        this.state = state;
        this.disk = state.environment.disk();
        this.damaged = damaged;
        this.copy = copy;
        this.isCanceled = isCanceled;
    }

    /// @param transactions the state at the base offset, or null to find it in the log; advanced
    /// @return whether the copy is intact and durable
    boolean write(List<Patch> patches, @Nullable TransactionTracker transactions)
            throws IOException {
        try (DiskFile target = disk.open(copy.logFile(), Disk.Access.UPDATE)) {
            copyWith(patches, target);
            if (!inspect(target, this::index)) {
                return false;
            }
            if ((hasAborts || transactions != null)
                    && !inspect(target, abortIndexBuilder(transactions))) {
                return false;
            }
        }
        copy.seal();
        copy.force();
        if (disk.exists(damaged.logFile())) {
            copy.file().setLastModifiedMs(damaged.lastModifiedMs());
        }
        copy.file().forceNames();
        keepGivenUpBytes(patches);
        return true;
    }

    private void copyWith(List<Patch> patches, DiskFile target) throws IOException {
        try (var source = SegmentBytes.of(damaged)) {
            int position = 0;
            for (Patch patch : patches) {
                append(source.tolerant(), position, patch.range().fromPosition(), target);
                for (Patch.Piece piece : patch.pieces()) {
                    append(patch, piece, target);
                }
                position = patch.range().untilPosition();
            }
            append(source.tolerant(), position, damaged.sizeBytes(), target);
        }
    }

    private void append(Patch patch, Patch.Piece piece, DiskFile target) throws IOException {
        switch (piece) {
            case Patch.Piece.Batches(int from, int until) -> {
                try (DiskFile batches = disk.open(patch.file(), Disk.Access.READ)) {
                    append(batches, from, until, target);
                }
            }
            case Patch.Piece.GivenUp lost -> {
                var markers =
                        new LostMarkers(state, damaged, patch.range(), lost, transactionsAtStart());
                inspect(target, markers::onEarlierBatch);
                ByteBuffer batches = markers.replacements().nioBuffer();
                int bytes = batches.remaining();
                target.write(batches, sizeBytes);
                sizeBytes += bytes;
            }
        }
    }

    private void keepGivenUpBytes(List<Patch> patches) throws IOException {
        var kept = new DamagedFiles(disk, state.directory, state.environment.clock().wallMs());
        for (Patch patch : patches) {
            if (patch.givesUp() && patch.range().sizeBytes() > 0) {
                try (var source = SegmentBytes.of(damaged)) {
                    kept.copy(
                            source.tolerant(),
                            patch.range().fromPosition(),
                            patch.range().untilPosition());
                }
            }
        }
    }

    private void append(DiskFile source, long from, long until, DiskFile target)
            throws IOException {
        for (long at = from; at < until && !isCanceled.getAsBoolean(); at += chunk.capacity()) {
            source.read(chunk.clear().limit((int) Math.min(chunk.capacity(), until - at)), at);
            target.write(chunk.flip(), sizeBytes);
            sizeBytes += chunk.limit();
        }
    }

    /// @return false if the copy is damaged too, or the rewrite was canceled
    private boolean inspect(DiskFile target, BatchVisitor visitor) throws IOException {
        if (sizeBytes > Integer.MAX_VALUE) {
            throw new RepairException("the repaired segment would exceed the maximum segment size");
        }
        long endOffset = state.extentOf(damaged).endOffset();
        var extent =
                new SegmentExtent(
                        state.directory,
                        damaged.baseOffset(),
                        endOffset,
                        (int) sizeBytes,
                        state.epochs);
        var inspection = new BatchInspection(extent, visitor);
        boolean hasMore = true;
        while (hasMore && !isCanceled.getAsBoolean()) {
            hasMore = inspection.step(target, STEP_BYTES) && inspection.ranges().isEmpty();
        }
        if (!inspection.ranges().isEmpty()) {
            damaged.suspect("its copy has " + inspection.ranges().getFirst());
        }
        return inspection.ranges().isEmpty() && !isCanceled.getAsBoolean();
    }

    private void index(RecordBatchView batch, int position) throws IOException {
        if (position == copy.sizeBytes()) {
            copy.indexed(batch, state.config.segments().indexIntervalBytes());
            copy.indexes().writeBlocks();
            hasAborts |= AbortIndexAudit.isAbort(batch);
        }
    }

    private BatchVisitor abortIndexBuilder(@Nullable TransactionTracker known) throws IOException {
        return new AbortIndexAudit(
                disk,
                damaged.transactionIndex().file(),
                known != null ? known : transactionsAtStart(),
                copy.transactionIndex()::append);
    }

    /// Replays the batch headers from the last usable producer snapshot, which is normally the
    /// segment's own.
    private TransactionTracker transactionsAtStart() throws IOException {
        SegmentList segments = state.segments;
        int own = Math.max(0, segments.floor(damaged.baseOffset()));
        int from = state.config.compaction().enabled() ? 0 : own;
        TransactionTracker open = snapshotOf(segments.get(from));
        while (open == null && from > 0) {
            open = snapshotOf(segments.get(--from));
        }
        open = open != null ? open : new TransactionTracker();
        for (Segment earlier : segments.all().subList(from, own)) {
            try (var source = SegmentBytes.of(earlier);
                    BatchFileScan scan = earlier.scan(source.tolerant(), earlier.sizeBytes())) {
                while (!isCanceled.getAsBoolean() && scan.nextVerified()) {
                    open.apply(scan.batch());
                }
                scan.checkIntact();
            }
        }
        return open;
    }

    private @Nullable TransactionTracker snapshotOf(Segment segment) throws IOException {
        long offset = segment.baseOffset();
        return state.config.compaction().enabled()
                ? null
                : TransactionTracker.ofSnapshot(
                        disk,
                        SegmentFiles.path(state.directory, offset, Kind.PRODUCER_SNAPSHOT),
                        offset);
    }
}
