package dev.odradek.sim;

import dev.odradek.base.check.Invariant;
import dev.odradek.base.task.QueueClosedException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A sequence of tasks that start in order, and never while their process is paused or after it has
/// ended. While all threads of the lane are blocked, the remaining tasks wait.
abstract sealed class SimLane permits SimQueue, SimPool {
    static final int NOT_READY = -1;

    final SimProcess process;
    private final String name;
    final ArrayDeque<Runnable> waiting = new ArrayDeque<>();
    private final int threads;
    private int occupied;
    // Blocked tasks that can continue.
    private final ArrayDeque<StartedTask> woken = new ArrayDeque<>();
    // Tasks that wait for the lane to finish.
    private final List<StartedTask> closers = new ArrayList<>();
    boolean closed;
    // The index in the scheduler's list of ready lanes.
    int readyAt = NOT_READY;

    SimLane(SimProcess process, String name, int threads) {
        this.threads = threads;
        this.process = process;
        this.name = name;
    }

    public String name() {
        return name;
    }

    public void execute(Runnable task) {
        if (closed) {
            throw new QueueClosedException(name);
        }
        waiting.add(task);
        update();
    }

    /// Closes the lane and returns when its tasks have finished. A caller that cannot block runs
    /// them itself.
    ///
    /// @param timeoutNanos how long to wait for blocked tasks, or `Long.MAX_VALUE` for no limit
    void finish(long timeoutNanos) {
        closed = true;
        StartedTask closer = process.scheduler().runner().running();
        if (closer != null && closer.canBlock()) {
            closers.add(closer);
            process.scheduler().block(closer, this::isIdle, timeoutNanos);
            closers.remove(closer);
            return;
        }
        while (hasTask()) {
            Invariant.check(occupied == 0, "%s has blocked tasks; close it in a task", name);
            process.scheduler().run(this);
        }
    }

    private boolean isIdle() {
        return occupied == 0 && !hasTask();
    }

    void update() {
        process.scheduler().update(this);
    }

    /// Whether a task can start or continue. Blocked tasks of an ended process continue to unwind.
    boolean isReady() {
        return process.runs()
                ? hasWoken() || (occupied < threads && hasTask())
                : process.hasEnded() && hasWoken();
    }

    void occupy(StartedTask task) {
        task.occupiesLane = true;
        occupied++;
        update();
    }

    void vacate(StartedTask task) {
        if (task.occupiesLane) {
            task.occupiesLane = false;
            occupied--;
            update();
            if (isIdle()) {
                closers.forEach(StartedTask::wake);
            }
        }
    }

    void addWoken(StartedTask task) {
        woken.add(task);
        update();
    }

    boolean hasWoken() {
        return !woken.isEmpty();
    }

    @Nullable StartedTask takeWoken() {
        StartedTask task = woken.poll();
        if (task != null) {
            update();
        }
        return task;
    }

    /// Discards the pending tasks after the process has ended.
    void drop() {
        closed = true;
        waiting.clear();
    }

    boolean hasTask() {
        return !waiting.isEmpty();
    }

    Runnable takeTask() {
        return waiting.remove();
    }
}
