package dev.odradek.benchmarks.load;

/// The due times of the requests in flight, in send order. Guarded by its owner.
final class DueTimes {
    private static final int CAPACITY_MIN = 16;

    private long[] ring = new long[CAPACITY_MIN];
    private int first;
    private int size;

    void add(long dueNanos) {
        if (size == ring.length) {
            var larger = new long[2 * ring.length];
            for (int i = 0; i < size; i++) {
                larger[i] = ring[(first + i) & (ring.length - 1)];
            }
            ring = larger;
            first = 0;
        }
        ring[(first + size) & (ring.length - 1)] = dueNanos;
        size++;
    }

    /// Removes and returns the oldest due time.
    ///
    /// @throws IllegalStateException if no request is in flight
    long remove() {
        if (size == 0) {
            throw new IllegalStateException("received a response with no request in flight");
        }
        long due = ring[first];
        first = (first + 1) & (ring.length - 1);
        size--;
        return due;
    }
}
