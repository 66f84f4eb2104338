package dev.odradek.base.task;

import java.util.function.BooleanSupplier;

/// Named threads for work that blocks: reads that miss the page cache, log recovery, compaction,
/// fsync and deletion.
public interface WorkerPool extends TaskExecutor, AutoCloseable {
    /// How long a closing pool waits for tasks that depend on external systems, in milliseconds.
    long CLOSE_TIMEOUT_MS = 5_000;

    String name();

    /// Runs `task` on one of the pool's threads, in no particular order.
    ///
    /// @throws QueueClosedException if the pool is closed
    @Override
    void execute(Runnable task);

    /// Runs a task that writes log output. A closed pool runs it on the caller's thread, so that no
    /// line is lost. So does a pool without real threads, because a simulation must not depend on
    /// log levels.
    default void executeLogging(Runnable task) {
        task.run();
    }

    /// Runs `task` on one of the pool's threads and waits while `keepsWaiting` is true. A pool
    /// without real threads runs it on the caller's thread.
    ///
    /// @param keepsWaiting evaluated after each `intervalMs` in which the task has not completed
    /// @return true if the task has completed, in which case its exception is rethrown; false if it
    ///   is still running
    /// @throws QueueClosedException if the pool is closed
    default boolean runAndWait(Runnable task, long intervalMs, BooleanSupplier keepsWaiting) {
        task.run();
        return true;
    }

    /// Runs the tasks already submitted and waits for the threads to exit.
    @Override
    void close();

    /// Like [#close()], for tasks that wait for external systems, which may never respond. Tasks
    /// that have not completed after `timeoutMs` are interrupted and abandoned.
    default void close(long timeoutMs) {
        close();
    }
}
