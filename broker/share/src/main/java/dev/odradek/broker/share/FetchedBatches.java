package dev.odradek.broker.share;

import dev.odradek.base.check.Invariant;
import java.util.Arrays;

/// The record batches returned by a read, in offset order, with the offset range and byte position
/// of each.
final class FetchedBatches {
    private static final int INITIAL = 8;

    private long[] firstOffsets = new long[INITIAL];
    private long[] lastOffsets = new long[INITIAL];
    private int[] ends = new int[INITIAL];
    private boolean[] aborted = new boolean[INITIAL];
    private int size;
    private boolean hasAborted;

    /// @param sizeBytes the size of the batch
    /// @param isAborted whether the batch belongs to an aborted transaction and must not be
    ///   delivered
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

    /// Returns the last offset of the batch that contains `offset`, or `offset` itself if no batch
    /// does.
    long endOfBatchWith(long offset) {
        int index = floor(offset);
        return index >= 0 && offset <= lastOffsets[index] ? lastOffsets[index] : offset;
    }

    /// Returns the start of the last batch that starts at or before `offset`, in bytes from the
    /// start of the first batch.
    int startOfBytes(long offset) {
        int index = floor(offset);
        return index <= 0 ? 0 : ends[index - 1];
    }

    /// Returns the end of the last batch that starts at or before `offset`, in bytes from the start
    /// of the first batch.
    int endOfBytes(long offset) {
        return ends[Math.max(0, floor(offset))];
    }

    private int floor(long offset) {
        int found = Arrays.binarySearch(firstOffsets, 0, size, offset);
        return found >= 0 ? found : -found - 2;
    }
}
