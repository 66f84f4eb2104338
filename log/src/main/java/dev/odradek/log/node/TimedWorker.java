package dev.odradek.log.node;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.odradek.base.task.QueueClosedException;
import dev.odradek.base.task.WorkerPool;
import java.util.function.BooleanSupplier;

/// A single thread for the disk calls of callers that must not block for long, such as the metadata
/// thread. A caller waits at most [#WAIT_MS] for its task, and not at all if an earlier task is
/// overdue. Tasks run in order.
///
/// Thread-safe.
final class TimedWorker {
    static final long WAIT_MS = 500;

    private final WorkerPool thread;
    private final BooleanSupplier isStalled;

    @GuardedBy("this")
    private int unfinished;

    @GuardedBy("this")
    private boolean overdue;

    /// @param thread a single-threaded pool
    /// @param isStalled whether the tasks are known to block
    TimedWorker(WorkerPool thread, BooleanSupplier isStalled) {
        this.thread = thread;
        this.isStalled = isStalled;
    }

    /// Whether a new task would have to wait.
    synchronized boolean isBlocked() {
        return overdue || isStalled.getAsBoolean();
    }

    boolean isStalled() {
        return isStalled.getAsBoolean();
    }

    /// Runs a task, and waits for it unless the worker [#isBlocked].
    ///
    /// @return whether the task has finished; if not, it runs later unless the worker is closed
    boolean run(Runnable task) {
        if (isBlocked()) {
            submit(task);
            return false;
        }
        try {
            if (thread.runAndWait(counted(task), WAIT_MS, () -> false)) {
                return true;
            }
        } catch (QueueClosedException _) {
            onFinished();
        }
        synchronized (this) {
            overdue = unfinished > 0;
        }
        return false;
    }

    /// Runs a task asynchronously, unless the worker is closed.
    void submit(Runnable task) {
        if (!thread.tryExecute(counted(task))) {
            onFinished();
        }
    }

    private synchronized Runnable counted(Runnable task) {
        unfinished++;
        return () -> {
            try {
                task.run();
            } finally {
                onFinished();
            }
        };
    }

    private synchronized void onFinished() {
        if (--unfinished == 0) {
            overdue = false;
        }
    }

    /// Waits for all tasks to finish.
    void close() {
        thread.close();
    }
}
