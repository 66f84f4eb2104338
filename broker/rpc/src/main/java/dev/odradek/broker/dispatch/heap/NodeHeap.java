package dev.odradek.broker.dispatch.heap;

import dev.odradek.broker.dispatch.heap.HeapBudget.Limits;

/// The parts of the heap that a node gives to requests and responses, on the assumption that its
/// state takes up to half.
///
/// | budget | a user's new work waits at | a user's objects are dropped at | total |
/// | --- | --- | --- | --- |
/// | parsed requests | 1/8 | 1/7 | 1/6 |
/// | responses, from their build until they are sent | 1/8 | 1/4 | 3/8 |
///
/// The two are separate because a request keeps its memory while it waits for that of its response.
///
/// @param allowanceBytes the memory of each kind that a connection may take without the budgets
public record NodeHeap(HeapBudget requests, HeapBudget responses, long allowanceBytes) {
    /// The allowances of a thousand connections take an eighth of the heap.
    private static final int ALLOWANCES_PER_HEAP = 8 * 1024;

    private static final long ALLOWANCE_BYTES_MIN = 8 * 1024;

    public static NodeHeap of(long heapBytes) {
        return new NodeHeap(
                new HeapBudget(new Limits(heapBytes / 8, heapBytes / 7, heapBytes / 6)),
                new HeapBudget(new Limits(heapBytes / 8, heapBytes / 4, heapBytes / 8 * 3)),
                Math.max(ALLOWANCE_BYTES_MIN, heapBytes / ALLOWANCES_PER_HEAP));
    }

    public static NodeHeap forThisJvm() {
        return of(Runtime.getRuntime().maxMemory());
    }

    /// Returns the limit for one kind of the state that clients leave behind. There are two kinds,
    /// which together may take half of the heap.
    ///
    /// @param configuredBytes 0 for a quarter of the heap, or -1 for no limit
    /// @return [Long#MAX_VALUE] if there is no limit
    public static long stateLimitBytes(long configuredBytes) {
        if (configuredBytes == 0) {
            return Runtime.getRuntime().maxMemory() / 4;
        }
        return configuredBytes < 0 ? Long.MAX_VALUE : configuredBytes;
    }

    /// Returns the size limit for one encoded response, without its records: a sixth of the heap.
    public int responseBytesMax() {
        return Math.clamp(responses.limits().userHoldBytes() / 3 * 2, 0, Integer.MAX_VALUE);
    }
}
