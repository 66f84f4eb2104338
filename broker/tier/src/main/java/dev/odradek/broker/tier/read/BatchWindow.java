package dev.odradek.broker.tier.read;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.log.remote.CountedSegment;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The verified batches that a [ReadStream] has in memory. It has every batch of the log between
/// its first and its next offset.
///
/// ```
///   firstOffset        readOffset           nextOffset
///       |     behind       |       ahead        |   downloads ...
/// ```
@OwnedBy("the lock of ReadStreams")
final class BatchWindow {
    /// The runs by their last offset.
    private final TreeMap<Long, BatchRun> runs = new TreeMap<>();

    private long firstOffset;
    private long readOffset;
    private long nextOffset;
    private long behindBytes;
    private long aheadBytes;
    private long passedBytes;

    /// Batches of one segment.
    ///
    /// @param slices references that the receiver must release; empty if no batch is within the
    ///   limits
    /// @param nextOffset the offset after the last batch
    /// @param hasTransactions false if no batch is transactional
    record Batches(
            CountedSegment segment,
            List<ByteBuf> slices,
            long nextOffset,
            boolean hasTransactions) {}

    BatchWindow(long offset) {
        firstOffset = offset;
        readOffset = offset;
        nextOffset = offset;
    }

    /// Whether the batch at `offset` is in the window, or is the next to be added.
    boolean covers(long offset) {
        return firstOffset <= offset && offset <= nextOffset;
    }

    long nextOffset() {
        return nextOffset;
    }

    long aheadBytes() {
        return aheadBytes;
    }

    /// Returns the total size of the batches that readers have moved past.
    long passedBytes() {
        return passedBytes;
    }

    /// Whether the foremost reader has no batch to read.
    boolean isDrained() {
        return aheadBytes == 0;
    }

    /// Returns the run with the first batch that ends at or after `offset`, or null.
    @Nullable BatchRun runAt(long offset) {
        Map.Entry<Long, BatchRun> entry = runs.ceilingEntry(offset);
        return entry == null ? null : entry.getValue();
    }

    /// Takes ownership of the next runs.
    ///
    /// @param until the offset below which the log has no other batch
    void add(List<BatchRun> verified, long until) {
        for (BatchRun run : verified) {
            runs.put(run.lastOffset(), run);
            aheadBytes += run.sizeBytes();
        }
        nextOffset = Math.max(nextOffset, until);
    }

    /// Records that a reader has requested `offset`. Only this shows that it has received the
    /// earlier batches, because a fetch may discard what it has read.
    void advance(long offset) {
        if (offset > readOffset) {
            for (BatchRun run : runs.subMap(readOffset, offset).values()) {
                aheadBytes -= run.sizeBytes();
                behindBytes += run.sizeBytes();
                passedBytes += run.sizeBytes();
            }
            readOffset = offset;
        }
    }

    /// Frees the oldest runs behind the foremost reader, until at most `keptBytes` of them remain.
    void trimBehind(long keptBytes) {
        while (behindBytes > keptBytes) {
            BatchRun run = runs.pollFirstEntry().getValue();
            behindBytes -= run.sizeBytes();
            firstOffset = run.lastOffset() + 1;
            run.release();
        }
    }

    /// Returns the batches from `offset` on that end below `untilOffset` and fit in `bytesMax`.
    ///
    /// @param first the result of [#runAt] for `offset`
    Batches select(
            BatchRun first, long offset, long untilOffset, int bytesMax, boolean atLeastOneBatch) {
        var slices = new ArrayList<ByteBuf>();
        long next = offset;
        long room = bytesMax;
        boolean hasTransactions = false;
        for (BatchRun run : runs.tailMap(offset).values()) {
            if (!run.segment().equals(first.segment())) {
                break;
            }
            int from = run.find(offset);
            int fitting = run.endingBy(run.start(from) + room);
            int forced = atLeastOneBatch && slices.isEmpty() ? from + 1 : from;
            int until = Math.min(Math.max(fitting, forced), run.find(untilOffset));
            if (until > from) {
                slices.addAll(run.retain(from, until));
                room -= run.start(until) - run.start(from);
                next = run.lastOffset(until - 1) + 1;
                hasTransactions |= run.hasTransactions();
            }
            if (until < run.count()) {
                break;
            }
        }
        return new Batches(first.segment(), slices, next, hasTransactions);
    }

    /// Frees all runs. The window must not be used afterward.
    void release() {
        runs.values().forEach(BatchRun::release);
        runs.clear();
    }
}
