package dev.odradek.broker.tier.read;

import dev.odradek.broker.tier.read.ScanPoint.Origin;
import dev.odradek.broker.tier.store.StoreException;
import dev.odradek.broker.tier.store.StoreException.Kind;
import dev.odradek.log.remote.CountedSegment;
import dev.odradek.log.remote.RemoteSegment;
import dev.odradek.wire.record.BatchLayout;
import dev.odradek.wire.record.MalformedBatchException;
import dev.odradek.wire.record.RecordBatchView;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.CompositeByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Splits downloaded bytes into batches, and verifies their checksums and offsets. It stops at the
/// first damaged batch, so that no reader receives that batch or passes it unknowingly.
///
/// Not thread-safe.
final class RangeScan {
    private final CountedSegment counted;
    private final RemoteSegment segment;
    private final int basePosition;
    private final long batchBytesMax;
    private final CompositeByteBuf bytes;
    private final RecordBatchView batch = new RecordBatchView();
    private final List<BatchRun> runs = new ArrayList<>();
    private BatchRun run;
    private Origin origin;
    private long nextOffset;
    private long offsetMin;
    private int at;
    private int nextBatchBytes;
    private boolean isPastLastOffset;

    /// @param runs the valid batches that end at or after the requested offset
    /// @param nextOffset the offset below which the segment has no other batch
    /// @param next where to continue; null at the end of the segment
    /// @param remainder the bytes from `next` on
    /// @param damage the reason why the batch at `next` is invalid, or null
    record Result(
            List<BatchRun> runs,
            long nextOffset,
            @Nullable ScanPoint next,
            List<ByteBuf> remainder,
            @Nullable StoreException damage) {

        void release() {
            runs.forEach(BatchRun::release);
            Slices.release(remainder);
        }
    }

    private RangeScan(ScanPoint from, long offset, long batchBytesMax, CompositeByteBuf bytes) {
        this.counted = from.segment();
        this.segment = counted.segment();
        this.basePosition = from.position();
        this.batchBytesMax = batchBytesMax;
        this.bytes = bytes;
        this.run = new BatchRun(counted);
        this.origin = from.origin();
        this.nextOffset = offset;
        this.offsetMin = from.offsetMin();
    }

    /// @param offset batches that end before this offset are skipped
    /// @param buffers the bytes from `from` on, which this method releases
    static Result scan(ScanPoint from, long offset, long batchBytesMax, List<ByteBuf> buffers) {
        CompositeByteBuf bytes =
                Unpooled.compositeBuffer(Integer.MAX_VALUE).addComponents(true, buffers);
        try {
            return new RangeScan(from, offset, batchBytesMax, bytes).scan();
        } finally {
            bytes.release();
        }
    }

    private Result scan() {
        StoreException damage = null;
        try {
            while (nextBatch()) {
                accept();
            }
        } catch (StoreException e) {
            damage = e;
        }
        endRun();
        if (damage == null && (isPastLastOffset || position() == segment.sizeBytes())) {
            return new Result(runs, counted.lastOffset() + 1, null, List.of(), null);
        }
        var next = new ScanPoint(counted, position(), nextBatchBytes, offsetMin, origin);
        List<ByteBuf> remainder = damage == null ? retain(at, bytes.writerIndex()) : List.of();
        return new Result(runs, nextOffset, next, remainder, damage);
    }

    /// Checks the next header, and returns whether its whole batch is present.
    private boolean nextBatch() throws StoreException {
        nextBatchBytes = 0;
        int available = bytes.writerIndex() - at;
        int left = segment.sizeBytes() - position();
        if (left == 0 || available < Math.min(left, BatchLayout.HEADER_BYTES)) {
            return false;
        }
        try {
            batch.wrapHeader(bytes, at);
        } catch (MalformedBatchException _) {
            throw damaged("has an invalid header");
        }
        checkHeader(left);
        origin = Origin.CERTAIN;
        isPastLastOffset = !counted.isComplete() && batch.baseOffset() > counted.lastOffset();
        nextBatchBytes = batch.sizeBytes();
        return !isPastLastOffset && nextBatchBytes <= available;
    }

    /// The checksum covers neither the length nor the base offset.
    private void checkHeader(int left) throws StoreException {
        if (batch.sizeBytes() > left) {
            throw damaged("extends past the end of the segment");
        }
        if (batch.sizeBytes() > batchBytesMax) {
            throw damaged(
                    "has %d bytes, more than odradek.remote.read.buffer.bytes allows"
                            .formatted(batch.sizeBytes()));
        }
        long highest = origin == Origin.CERTAIN ? segment.endOffset() : nextOffset;
        if (batch.baseOffset() < offsetMin
                || batch.baseOffset() > highest
                || batch.lastOffset() < batch.baseOffset()
                || batch.lastOffset() > segment.endOffset()
                || (batch.baseOffset() > offsetMin && overlapsNextBatch())) {
            throw damaged(
                    "has the unexpected offsets %d to %d"
                            .formatted(batch.baseOffset(), batch.lastOffset()));
        }
    }

    /// Whether the batch after the current one, if it is present, starts too early. After a gap,
    /// that is the only sign of a base offset that damage has raised.
    private boolean overlapsNextBatch() {
        long nextAt = (long) at + batch.sizeBytes();
        if (nextAt + Long.BYTES > bytes.writerIndex()) {
            return false;
        }
        long nextBaseOffset = bytes.getLong((int) nextAt);
        return nextBaseOffset > offsetMin && nextBaseOffset <= batch.lastOffset();
    }

    private void accept() throws StoreException {
        boolean isWanted = batch.lastOffset() >= nextOffset;
        if (!batch.isCrcValid()) {
            // A consumer that seeks past a damaged batch must be able to read on. The next header
            // then has to confirm that no requested offset was skipped.
            if (isWanted || position() + nextBatchBytes == segment.sizeBytes()) {
                throw damaged(
                        "does not match its checksum; its header has the offsets %d to %d"
                                .formatted(batch.baseOffset(), batch.lastOffset()));
            }
            origin = Origin.DAMAGED_BATCH;
        } else {
            offsetMin = batch.nextOffset();
        }
        at += nextBatchBytes;
        if (isWanted) {
            run.add(batch);
            nextOffset = batch.nextOffset();
            if (run.sizeBytes() >= BatchRun.TARGET_BYTES) {
                endRun();
            }
        }
    }

    private void endRun() {
        if (run.count() > 0) {
            run.seal(retain(at - run.sizeBytes(), at));
            runs.add(run);
            run = new BatchRun(counted);
        }
    }

    private List<ByteBuf> retain(int from, int until) {
        List<ByteBuf> slices = bytes.decompose(from, until - from);
        slices.forEach(ByteBuf::retain);
        return slices;
    }

    private int position() {
        return basePosition + at;
    }

    private StoreException damaged(String problem) {
        return new StoreException(
                Kind.DAMAGED,
                ("The batch at byte %d of %s %s. Consumers cannot read past it until the object is"
                                + " restored or they seek to a later offset")
                        .formatted(position(), segment, problem));
    }
}
