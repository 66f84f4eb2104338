package dev.odradek.log;

import dev.odradek.base.logging.BugLog;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.task.Tasks;
import dev.odradek.base.task.WorkerPool;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The timer shared by all log directories, and a worker pool for tasks that belong to no
/// directory. The timer only hands tasks to workers. Disk I/O must run on the [DirectoryIo] of the
/// directory concerned.
public final class LogTimers implements LogScheduler, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(LogTimers.class);
    private static final BugLog bugs = new BugLog(log);
    private static final int QUEUE_CAPACITY = 1_000_000;

    private final TaskQueue queue;
    private final WorkerPool workers;

    public LogTimers(Tasks tasks) {
        this.queue = tasks.queue("log-timer", QUEUE_CAPACITY);
        this.workers = tasks.pool("log-manager", 1);
    }

    /// Returns the timer queue.
    public TaskQueue queue() {
        return queue;
    }

    @Override
    public void run(Runnable task) {
        schedule(workers, 0, task);
    }

    @Override
    public void schedule(long delayMs, Runnable task) {
        schedule(workers, delayMs, task);
    }

    /// Runs `task` on `pool` after `delayMs` and logs its failure. Does nothing once closed.
    void schedule(WorkerPool pool, long delayMs, Runnable task) {
        if (delayMs > 0) {
            queue.schedule(delayMs, () -> schedule(pool, 0, task));
            return;
        }
        if (!pool.tryExecute(() -> runLogged(task))) {
            log.debug("Skipped task {} because the logs are closed", task);
        }
    }

    private static void runLogged(Runnable task) {
        try {
            task.run();
        } catch (LogFailureException e) {
            log.error("Background log task failed: {}", e.getMessage());
        } catch (RuntimeException | LinkageError | VirtualMachineError bug) {
            bugs.report("running a background task of a log", bug);
        }
    }

    /// Discards scheduled tasks and waits for running ones.
    @Override
    public void close() {
        queue.close();
        workers.close();
    }
}
