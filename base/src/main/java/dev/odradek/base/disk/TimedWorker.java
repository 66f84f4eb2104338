package dev.odradek.base.disk;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.odradek.base.task.QueueClosedException;
import dev.odradek.base.task.WorkerPool;
import dev.odradek.base.time.Clock;
import java.util.function.BooleanSupplier;

/// A single thread for the disk calls of callers that must not block for long, such as the metadata
/// thread. A caller waits at most [DiskThresholds#CALLER_WAIT_MS] for its task, or for a series of
/// slow ones, and not at all if an earlier task is overdue. Tasks run in order.
///
/// Thread-safe.
public final class TimedWorker {
    /// Faster tasks do not add up, so that a healthy disk creates any number of logs at once.
    private static final long SLOW_MS = 50;

    private final Clock clock;
    private final WorkerPool thread;
    private final BooleanSupplier isStalled;

    @GuardedBy("this")
    private int unfinished;

    @GuardedBy("this")
    private boolean overdue;

    // The time that callers have waited in the current series of slow tasks, and its end.
    @GuardedBy("this")
    private long seriesMs;

    @GuardedBy("this")
    private long seriesEndMs;

    /// @param thread a single-threaded pool
    /// @param isStalled whether the tasks are known to block
    public TimedWorker(Clock clock, WorkerPool thread, BooleanSupplier isStalled) {
        this.clock = clock;
        this.thread = thread;
        this.isStalled = isStalled;
    }

    /// Whether a new task would have to wait.
    public synchronized boolean isBlocked() {
        return overdue || isStalled.getAsBoolean();
    }

    public boolean isStalled() {
        return isStalled.getAsBoolean();
    }

    /// Runs a task, and waits for it unless the worker [#isBlocked].
    ///
    /// @return whether the task has finished; if not, it runs later unless the worker is closed
    public boolean run(Runnable task) {
        if (isBlocked()) {
            submit(task);
            return false;
        }
        long startMs = clock.monotonicMs();
        try {
            if (thread.runAndWait(counted(task), timeoutMs(startMs), () -> false)) {
                return true;
            }
        } catch (QueueClosedException _) {
            onFinished();
        } finally {
            onWaited(startMs, clock.monotonicMs());
        }
        synchronized (this) {
            overdue = unfinished > 0;
        }
        return false;
    }

    private synchronized long timeoutMs(long nowMs) {
        if (nowMs - seriesEndMs >= DiskThresholds.CALLER_WAIT_MS) {
            seriesMs = 0;
        }
        return Math.max(SLOW_MS, DiskThresholds.CALLER_WAIT_MS - seriesMs);
    }

    private synchronized void onWaited(long startMs, long endMs) {
        if (endMs - startMs >= SLOW_MS) {
            seriesMs += endMs - startMs;
            seriesEndMs = endMs;
        }
    }

    /// Runs a task asynchronously, unless the worker is closed.
    public void submit(Runnable task) {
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
    public void close() {
        thread.close();
    }
}
