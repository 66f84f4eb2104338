package dev.odradek.sim;

import dev.odradek.base.check.Invariant;
import dev.odradek.base.task.ScheduledTask;
import dev.odradek.base.task.TaskQueue;
import java.util.ArrayDeque;

/// A queue of [SimTasks].
sealed class SimQueue extends SimLane implements TaskQueue permits SimLoop {
    private final int capacity;
    // Due timers run before tasks, as on a real thread.
    private final ArrayDeque<Runnable> due = new ArrayDeque<>();

    SimQueue(SimProcess process, String name, int capacity) {
        super(process, name, 1);
        Invariant.check(
                capacity > 0, "capacity of queue %s must be positive, but is %d", name, capacity);
        this.capacity = capacity;
    }

    @Override
    public boolean offer(Runnable task) {
        if (closed || waiting.size() >= capacity) {
            return false;
        }
        execute(task);
        return true;
    }

    @Override
    public ScheduledTask schedule(long delayMs, Runnable task) {
        return process.scheduler().schedule(this, delayMs, task);
    }

    @Override
    public boolean isOwner() {
        return process.scheduler().isRunning(this);
    }

    @Override
    public void close() {
        Invariant.check(!isOwner(), "queue %s cannot wait for itself", name());
        finish(Long.MAX_VALUE);
    }

    void addTimer(Runnable task) {
        if (!closed) {
            due.add(task);
            update();
        }
    }

    @Override
    void drop() {
        super.drop();
        due.clear();
    }

    @Override
    boolean hasTask() {
        return !due.isEmpty() || super.hasTask();
    }

    @Override
    Runnable takeTask() {
        return due.isEmpty() ? super.takeTask() : due.remove();
    }
}
