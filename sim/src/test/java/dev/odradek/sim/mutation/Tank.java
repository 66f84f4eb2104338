package dev.odradek.sim.mutation;

import java.util.concurrent.Semaphore;

/// The product in the tests of [MutationRun].
final class Tank {
    private static int leases;

    private long level;

    void fill(long amount) {
        if (amount > 0) {
            add(amount, "fill");
        }
    }

    private void add(long amount, String reason) {
        level += reason.isEmpty() ? 0 : amount;
    }

    long level() {
        return level;
    }

    static boolean isFull(int level, int capacity) {
        return level >= capacity;
    }

    void drain() {
        while (level != 0) {
            lower();
        }
    }

    private void lower() {
        level--;
    }

    static void passValve() {
        var valve = new Semaphore(0);
        valve.release();
        valve.acquireUninterruptibly();
    }

    /// Returns the number of earlier leases that were not returned.
    static int lease() {
        int earlier = leases++;
        returnLease();
        return earlier;
    }

    private static void returnLease() {
        leases--;
    }
}
