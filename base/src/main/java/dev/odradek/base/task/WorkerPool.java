package dev.odradek.base.task;

import java.util.function.BooleanSupplier;

/// Named threads for work that blocks: cold reads, recovery, cleaning, fsync, deletion.
public interface WorkerPool extends TaskExecutor, AutoCloseable {
    /// How long a pool that closes waits for others than this node, in milliseconds.
    long OTHERS_MS_MAX = 5_000;

    String name();

    /// Runs `task` on one of the pool's threads, in no particular order.
    ///
    /// @throws QueueClosedException when the pool is closed
    @Override
    void execute(Runnable task);

    /// Runs `task` on one of the pool's threads and waits for it, but not for ever. A pool without
    /// real threads runs it on the caller's.
    ///
    /// @param keepsWaiting evaluated after each `intervalMs` in which the task has not ended
    /// @return true if the task has ended, whose exception is then rethrown; false if it goes on
    /// @throws QueueClosedException when the pool is closed
    default boolean runAndWait(Runnable task, long intervalMs, BooleanSupplier keepsWaiting) {
        task.run();
        return true;
    }

    /// Finishes what was taken in and waits for the threads to end.
    @Override
    void close();

    /// The same where tasks wait for others than this node, who may never answer: what has not
    /// ended after `patienceMs` is interrupted, and nobody waits for it any more.
    default void close(long patienceMs) {
        close();
    }
}
