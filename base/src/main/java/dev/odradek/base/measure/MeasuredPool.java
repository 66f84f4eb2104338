package dev.odradek.base.measure;

import dev.odradek.base.task.QueueLoad;
import dev.odradek.base.task.WorkerPool;
import dev.odradek.base.time.Clock;

/// A pool that knows how long its tasks wait and take, and how idle its threads are.
///
/// Threads: any.
public final class MeasuredPool implements WorkerPool {
    private final WorkerPool pool;
    private final TaskTimes times;
    private final QueueLoad load;

    /// @param pool owned by this
    /// @param threads how many tasks it runs at a time, at most
    public MeasuredPool(WorkerPool pool, int threads, Clock clock) {
        this.pool = pool;
        times = new TaskTimes(clock);
        load = new QueueLoad(clock, threads);
    }

    public TaskTimes times() {
        return times;
    }

    /// Of all threads together, as [QueueLoad#idleShare].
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
    public void close(long patienceMs) {
        pool.close(patienceMs);
    }
}
