package dev.odradek.broker.load;

import dev.odradek.base.logging.BugLog;
import dev.odradek.base.task.TaskExecutor;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.task.Tasks;
import dev.odradek.base.task.WorkerPool;
import org.slf4j.LoggerFactory;

/// Runs the measurements in order, so that a slow one never delays a heartbeat. Unlike that of a
/// [TaskQueue], its thread exits when it is idle, which it is while the balancer is off. A failed
/// task is logged.
///
/// Thread-safe.
final class LoadThread implements TaskExecutor {
    private static final BugLog bugs = new BugLog(LoggerFactory.getLogger(LoadThread.class));

    private final WorkerPool thread;
    private final TaskQueue timers;

    LoadThread(Tasks tasks, TaskQueue timers) {
        this.thread = tasks.pool("load", 1);
        this.timers = timers;
    }

    @Override
    public void execute(Runnable task) {
        thread.execute(() -> bugs.run("measuring the load for the balancer", task));
    }

    void schedule(long delayMs, Runnable task) {
        timers.schedule(delayMs, () -> tryExecute(task));
    }

    void close() {
        thread.close(WorkerPool.CLOSE_TIMEOUT_MS);
    }
}
