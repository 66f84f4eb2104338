package dev.odradek.log.node;

import dev.odradek.base.task.QueueClosedException;
import dev.odradek.base.task.WorkerPool;
import java.util.function.BooleanSupplier;

/// One thread for the disk calls of callers that must not wait long, such as the metadata thread. A
/// caller waits for its task for at most [#WAIT_MS], and not at all behind an overdue task. Tasks
/// run in order.
///
/// Thread-safe.
final class TimedWorker {
    static final long WAIT_MS = 500;

    private final WorkerPool thread;
    private final BooleanSupplier isStalled;
    // Guarded by this.
    private int unfinished;
    private boolean overdue;

    /// @param thread a pool of one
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
    /// @return whether it has ended; if not, it runs later unless the worker is closed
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

    /// Runs a task later, unless the worker is closed.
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

    /// Waits for all tasks.
    void close() {
        thread.close();
    }
}
