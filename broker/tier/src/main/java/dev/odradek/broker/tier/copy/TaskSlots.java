package dev.odradek.broker.tier.copy;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.retry.ExponentialBackoff;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.IntSupplier;

/// Limits how many partitions copy, or delete, at the same time. Partitions take turns in the order
/// in which they asked.
///
/// While the store is failing, all partitions back off together. Otherwise each of thousands of
/// partitions would add a failed copy to the catalog in every backoff period.
@OwnedBy("the tier queue")
final class TaskSlots {
    private final TierQueue queue;
    private final IntSupplier limit;
    private final ExponentialBackoff backoff;
    private final Queue<Runnable> waiting = new ArrayDeque<>();
    // Metrics read this on other threads.
    private volatile int used;
    private boolean isPaused;
    private boolean isGranting;

    TaskSlots(TierQueue queue, IntSupplier limit) {
        this.queue = queue;
        this.limit = limit;
        this.backoff = queue.newBackoff();
    }

    /// Runs `task` when a slot is free, possibly at once. The task must lead to a [#release].
    void acquire(Runnable task) {
        waiting.add(task);
        grant();
    }

    void release() {
        addUsed(-1);
        grant();
    }

    /// Ends a series of failures.
    void onSuccess() {
        backoff.onSuccess();
    }

    /// Starts no further task for the next backoff period.
    void backOff() {
        if (isPaused) {
            return;
        }
        isPaused = true;
        queue.schedule(
                queue.delayMs(backoff),
                () -> {
                    isPaused = false;
                    grant();
                });
    }

    /// Starts as many waiting tasks as the current limit permits.
    void grant() {
        // A task may release its slot at once, which must not lead to unbounded recursion.
        if (isGranting) {
            return;
        }
        isGranting = true;
        try {
            while (!isPaused && !waiting.isEmpty() && used < limit.getAsInt()) {
                addUsed(1);
                waiting.remove().run();
            }
        } finally {
            isGranting = false;
        }
    }

    private void addUsed(int change) {
        int before = used;
        used = before + change;
    }

    /// Returns the fraction of the slots that is free. May be called on any thread.
    double idleShare() {
        return Math.max(0, 1 - (double) used / limit.getAsInt());
    }
}
