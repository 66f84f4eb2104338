package dev.odradek.broker.tier.read;

import dev.odradek.log.remote.CountedSegment;
import dev.odradek.wire.record.RecordBatchView;
import io.netty.buffer.ByteBuf;
import java.util.Arrays;
import java.util.List;

/// Consecutive batches of one segment that have been verified. A run is the unit in which memory is
/// freed as a reader advances. It lists its batches, so serving a fetch does not touch their bytes.
///
/// Immutable after [#seal].
final class BatchRun {
    /// The size at which a run takes no further batch.
    static final int TARGET_BYTES = 256 * 1024;

    private final CountedSegment segment;
    private long[] lastOffsets = new long[16];
    private int[] ends = new int[16];
    private int count;
    private boolean hasTransactions;
    private List<ByteBuf> slices = List.of();

    BatchRun(CountedSegment segment) {
        this.segment = segment;
    }

    void add(RecordBatchView batch) {
        if (count == ends.length) {
            lastOffsets = Arrays.copyOf(lastOffsets, 2 * count);
            ends = Arrays.copyOf(ends, 2 * count);
        }
        lastOffsets[count] = batch.lastOffset();
        ends[count] = sizeBytes() + batch.sizeBytes();
        hasTransactions |= batch.isTransactional();
        count++;
    }

    /// Takes ownership of the bytes of the batches that were added.
    void seal(List<ByteBuf> bytes) {
        slices = bytes;
        lastOffsets = Arrays.copyOf(lastOffsets, count);
        ends = Arrays.copyOf(ends, count);
    }

    CountedSegment segment() {
        return segment;
    }

    int count() {
        return count;
    }

    int sizeBytes() {
        return start(count);
    }

    boolean hasTransactions() {
        return hasTransactions;
    }

    long lastOffset() {
        return lastOffsets[count - 1];
    }

    long lastOffset(int batch) {
        return lastOffsets[batch];
    }

    /// Returns the position of a batch in the run, or the run's size for the index [#count].
    int start(int batch) {
        return batch == 0 ? 0 : ends[batch - 1];
    }

    /// Returns the index of the first batch that ends at or after `offset`, or [#count].
    int find(long offset) {
        int found = Arrays.binarySearch(lastOffsets, offset);
        return found >= 0 ? found : -found - 1;
    }

    /// Returns the index after the last batch that ends at or before `position`.
    int endingBy(long position) {
        int found = Arrays.binarySearch(ends, Math.clamp(position, 0, Integer.MAX_VALUE));
        return found >= 0 ? found + 1 : -found - 1;
    }

    /// Returns new references to the bytes of the batches `[from, until)`.
    List<ByteBuf> retain(int from, int until) {
        return Slices.retain(slices, start(from), start(until) - start(from));
    }

    void release() {
        Slices.release(slices);
    }
}
