package dev.odradek.testing.node;

import dev.odradek.base.task.QueueLoad;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.task.Tasks;
import dev.odradek.base.task.WorkerPool;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;

/// Tasks whose queues can be woken up after the clock has advanced. A queue otherwise sleeps for
/// the delay that it computed for its next timer.
final class RousedTasks implements Tasks {
    private final Tasks tasks;
    private final List<TaskQueue> queues = new CopyOnWriteArrayList<>();

    RousedTasks(Tasks tasks) {
        this.tasks = tasks;
    }

    /// Wakes all queues. The future completes when each has run the timers that are now due.
    CompletableFuture<Void> rouse() {
        return CompletableFuture.allOf(
                queues.stream().map(RousedTasks::rouse).toArray(CompletableFuture[]::new));
    }

    /// A queue runs its due timers before its next task.
    private static CompletableFuture<Void> rouse(TaskQueue queue) {
        var roused = new CompletableFuture<Void>();
        if (!queue.offer(() -> roused.complete(null))) {
            // The queue is closed, or so full that it is already awake.
            roused.complete(null);
        }
        return roused;
    }

    @Override
    public TaskQueue queue(String name, int capacity) {
        return kept(tasks.queue(name, capacity));
    }

    @Override
    public TaskQueue queue(String name, int capacity, QueueLoad load) {
        return kept(tasks.queue(name, capacity, load));
    }

    private TaskQueue kept(TaskQueue queue) {
        queues.add(queue);
        return queue;
    }

    @Override
    public WorkerPool pool(String name, int threads) {
        return tasks.pool(name, threads);
    }
}
