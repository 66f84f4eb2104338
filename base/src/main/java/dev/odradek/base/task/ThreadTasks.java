package dev.odradek.base.task;

import dev.odradek.base.time.Clock;
import java.util.function.BiConsumer;
import java.util.function.IntSupplier;

/// Runs tasks on platform threads that are named after their queue or pool. A thread starts with
/// its first task, and blocks without polling until the next task or timer is due.
public final class ThreadTasks implements Tasks {
    private final Clock clock;
    private final BiConsumer<String, Throwable> onFailure;

    /// @param onFailure called with the queue name and any exception that a task throws, which is a
    ///   bug because tasks handle their own errors; the queue continues unless the handler exits
    ///   the process
    public ThreadTasks(Clock clock, BiConsumer<String, Throwable> onFailure) {
        this.clock = clock;
        this.onFailure = onFailure;
    }

    @Override
    public TaskQueue queue(String name, int capacity) {
        return queue(name, capacity, new QueueLoad(clock));
    }

    @Override
    public TaskQueue queue(String name, int capacity, QueueLoad load) {
        var queue = new ThreadQueue(name, capacity, clock, load, onFailure);
        load.setQueueSizeSupplier(queue::waiting);
        return queue;
    }

    @Override
    public WorkerPool pool(String name, int threads) {
        return new ThreadPool(name, threads, onFailure);
    }

    @Override
    public WorkerPool pool(String name, IntSupplier threads) {
        return new ThreadPool(name, threads, ThreadPool.IDLE_MS, onFailure);
    }

    @Override
    public int processors() {
        return Runtime.getRuntime().availableProcessors();
    }
}
