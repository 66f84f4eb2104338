package dev.odradek.raft.driver;

import dev.odradek.base.task.ScheduledTask;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.task.Tasks;
import dev.odradek.base.task.WorkerPool;
import dev.odradek.sim.NodeCrashed;
import java.util.function.BooleanSupplier;

/// The tasks of one simulated process. No task runs after the process has exited.
///
/// @param onCrash called when the process crashes during a disk operation
record KillableTasks(Tasks tasks, BooleanSupplier isAlive, Runnable onCrash) implements Tasks {
    private Runnable guarded(Runnable task) {
        return () -> {
            if (isAlive.getAsBoolean()) {
                try {
                    task.run();
                } catch (NodeCrashed e) {
                    onCrash.run();
                }
            }
        };
    }

    @Override
    public TaskQueue queue(String name, int capacity) {
        TaskQueue queue = tasks.queue(name, capacity);
        return new TaskQueue() {
            @Override
            public String name() {
                return name;
            }

            @Override
            public boolean offer(Runnable task) {
                return queue.offer(guarded(task));
            }

            @Override
            public void execute(Runnable task) {
                queue.execute(guarded(task));
            }

            @Override
            public ScheduledTask schedule(long delayMs, Runnable task) {
                return queue.schedule(delayMs, guarded(task));
            }

            @Override
            public boolean isOwner() {
                return queue.isOwner();
            }

            @Override
            public void close() {
                queue.close();
            }
        };
    }

    @Override
    public WorkerPool pool(String name, int threads) {
        WorkerPool pool = tasks.pool(name, threads);
        return new WorkerPool() {
            @Override
            public String name() {
                return name;
            }

            @Override
            public void execute(Runnable task) {
                pool.execute(guarded(task));
            }

            @Override
            public void close() {
                pool.close();
            }
        };
    }
}
