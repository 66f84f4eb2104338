package dev.odradek.base.disk;

import dev.odradek.base.task.Tasks;
import dev.odradek.base.task.WorkerPool;
import java.util.Collection;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs the steps of a shutdown in order, and abandons steps that are blocked on a stalled
/// directory. Without a stall, a step has no time limit. A blocked thread is not interrupted,
/// because interrupting a file channel waits for the blocked call.
///
/// Not thread-safe.
public final class ShutdownSteps implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(ShutdownSteps.class);
    private static final long CHECK_MS = 500;

    private final Tasks tasks;
    private @Nullable WorkerPool worker;

    public ShutdownSteps(Tasks tasks) {
        this.tasks = tasks;
    }

    /// Runs a step until it completes, or until one of `directories` has been stalled for too long.
    ///
    /// @param resource the name of the resource that the step closes, for the log
    public void run(String resource, Collection<DiskActivity> directories, Runnable step) {
        WorkerPool pool = worker == null ? tasks.pool("shutdown-step", 1) : worker;
        worker = pool;
        if (!pool.runAndWait(step, CHECK_MS, () -> !hasStallTimedOut(directories))) {
            worker = null;
            log.warn(
                    "Shutdown continues without closing {}, because a directory is stalled: {}",
                    resource,
                    directories.stream()
                            .filter(each -> each.stall() != null)
                            .map(DiskActivity::directory)
                            .toList());
        }
    }

    private static boolean hasStallTimedOut(Collection<DiskActivity> directories) {
        return directories.stream()
                .anyMatch(each -> each.stalledMs() >= DiskThresholds.SHUTDOWN_WAIT_MS);
    }

    @Override
    public void close() {
        if (worker != null) {
            worker.close();
        }
    }
}
