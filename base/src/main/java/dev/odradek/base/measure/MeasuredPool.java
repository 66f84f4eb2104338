package dev.odradek.base.measure;

import dev.odradek.base.task.QueueLoad;
import dev.odradek.base.task.WorkerPool;
import dev.odradek.base.time.Clock;

/// A pool that measures the queue time and run time of its tasks, and the idle ratio of its
/// threads.
///
/// Thread-safe.
public final class MeasuredPool implements WorkerPool {
    private final WorkerPool pool;
    private final TaskTimes times;
    private final QueueLoad load;

    /// @param pool closed with this object
    /// @param threads the maximum number of concurrent tasks
    public MeasuredPool(WorkerPool pool, int threads, Clock clock) {
        this.pool = pool;
        times = new TaskTimes(clock);
        load = new QueueLoad(clock, threads);
    }

    public TaskTimes times() {
        return times;
    }

    /// Returns the idle ratio across all threads; see [QueueLoad#idleShare].
    public double idleShare() {
        return load.idleShare();
    }

    @Override
    public String name() {
        return pool.name();
    }

    @Override
    public void execute(Runnable task) {
        pool.execute(times.timed(() -> load.run(task)));
    }

    @Override
    public void close() {
        pool.close();
    }

    @Override
    public void close(long timeoutMs) {
        pool.close(timeoutMs);
    }
}
