package dev.odradek.testing.node;

import dev.odradek.base.task.QueueLoad;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.task.Tasks;
import dev.odradek.base.task.WorkerPool;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.IntSupplier;

/// Tasks whose queues can be woken up after the clock has advanced. A queue otherwise sleeps for
/// the delay that it computed for its next timer.
final class WakeableTasks implements Tasks {
    private final Tasks tasks;
    private final List<TaskQueue> queues = new CopyOnWriteArrayList<>();

    WakeableTasks(Tasks tasks) {
        this.tasks = tasks;
    }

    /// Wakes all queues. The future completes when each has run the timers that are now due.
    CompletableFuture<Void> wake() {
        return CompletableFuture.allOf(
                queues.stream().map(WakeableTasks::wake).toArray(CompletableFuture[]::new));
    }

    /// Wakes a queue by submitting a task to it. A queue runs its due timers before its next task,
    /// so the future completes after those timers have run.
    private static CompletableFuture<Void> wake(TaskQueue queue) {
        var awake = new CompletableFuture<Void>();
        if (!queue.offer(() -> awake.complete(null))) {
            // The queue is closed, or so full that it is already awake.
            awake.complete(null);
        }
        return awake;
    }

    @Override
    public TaskQueue queue(String name, int capacity) {
        return track(tasks.queue(name, capacity));
    }

    @Override
    public TaskQueue queue(String name, int capacity, QueueLoad load) {
        return track(tasks.queue(name, capacity, load));
    }

    private TaskQueue track(TaskQueue queue) {
        queues.add(queue);
        return queue;
    }

    @Override
    public WorkerPool pool(String name, int threads) {
        return tasks.pool(name, threads);
    }

    @Override
    public WorkerPool pool(String name, IntSupplier threads) {
        return tasks.pool(name, threads);
    }
}
