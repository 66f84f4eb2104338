package dev.odradek.broker.share;

import dev.odradek.base.check.Invariant;
import java.util.Arrays;

/// The record batches that a read has found, in the order of their offsets: where each begins and
/// ends, and how many bytes come before it.
final class FetchedBatches {
    private static final int INITIAL = 8;

    private long[] firstOffsets = new long[INITIAL];
    private long[] lastOffsets = new long[INITIAL];
    private int[] ends = new int[INITIAL];
    private boolean[] aborted = new boolean[INITIAL];
    private int size;
    private boolean hasAborted;

    /// @param sizeBytes of the batch
    /// @param isAborted whether it belongs to an aborted transaction, and must not be handed out
    void add(long firstOffset, long lastOffset, int sizeBytes, boolean isAborted) {
        if (size == firstOffsets.length) {
            firstOffsets = Arrays.copyOf(firstOffsets, 2 * size);
            lastOffsets = Arrays.copyOf(lastOffsets, 2 * size);
            ends = Arrays.copyOf(ends, 2 * size);
            aborted = Arrays.copyOf(aborted, 2 * size);
        }
        firstOffsets[size] = firstOffset;
        lastOffsets[size] = lastOffset;
        ends[size] = sizeBytes + (size == 0 ? 0 : ends[size - 1]);
        aborted[size] = isAborted;
        hasAborted |= isAborted;
        size++;
    }

    int size() {
        return size;
    }

    boolean isEmpty() {
        return size == 0;
    }

    boolean hasAborted() {
        return hasAborted;
    }

    long firstOffset(int index) {
        return firstOffsets[index];
    }

    long lastOffset(int index) {
        return lastOffsets[index];
    }

    boolean isAborted(int index) {
        return aborted[index];
    }

    long firstOffset() {
        Invariant.check(size > 0, "nothing was fetched");
        return firstOffsets[0];
    }

    long lastOffset() {
        Invariant.check(size > 0, "nothing was fetched");
        return lastOffsets[size - 1];
    }

    /// The last offset of the batch that has `offset`; `offset` itself when none does.
    long endOfBatchWith(long offset) {
        int index = floor(offset);
        return index >= 0 && offset <= lastOffsets[index] ? lastOffsets[index] : offset;
    }

    /// Where the batch with `offset` begins, or the last one before it; in bytes from the start of
    /// the first.
    int startOfBytes(long offset) {
        int index = floor(offset);
        return index <= 0 ? 0 : ends[index - 1];
    }

    /// Where the last batch ends that begins at or before `offset`; as above.
    int endOfBytes(long offset) {
        return ends[Math.max(0, floor(offset))];
    }

    private int floor(long offset) {
        int found = Arrays.binarySearch(firstOffsets, 0, size, offset);
        return found >= 0 ? found : -found - 2;
    }
}
