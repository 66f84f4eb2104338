package dev.odradek.base.task;

import dev.odradek.base.time.Clock;
import java.util.function.IntSupplier;

/// The backlog and idle ratio of a task queue. Only a queue with a dedicated thread, such as those
/// of [ThreadTasks], reports them; any other queue appears empty and idle.
///
/// Updated by the queue's thread; any thread may read it.
public final class QueueLoad {
    private static final long WINDOW_NANOS = 30_000_000_000L;

    private final Clock clock;
    private final int owners;
    private IntSupplier waiting = () -> 0;

    // Guarded by the monitor.
    private int busyOwners;
    private boolean hasWorked;
    private long changedNanos;
    private long idleNanos;
    private Sample last;
    private Sample before;

    /// The cumulative idle time at the time of a read.
    private record Sample(long nanos, long idleNanos) {}

    public QueueLoad(Clock clock) {
        this(clock, 1);
    }

    /// Creates the load of a pool, whose threads report through [#run]. The idle ratio is their
    /// average.
    public QueueLoad(Clock clock, int owners) {
        this.clock = clock;
        this.owners = owners;
        changedNanos = clock.nanoTime();
        last = new Sample(changedNanos, 0);
        before = last;
    }

    /// @param tasks supplies the current number of queued tasks
    synchronized void setQueueSizeSupplier(IntSupplier tasks) {
        waiting = tasks;
    }

    /// Records that the queue's thread starts waiting for a task.
    void markIdle() {
        setBusy(0);
    }

    /// Records that the queue's thread starts or resumes work.
    void markBusy() {
        setBusy(1);
    }

    /// Runs a task, and counts one of the pool's threads as busy meanwhile.
    public void run(Runnable task) {
        addBusy(1);
        try {
            task.run();
        } finally {
            addBusy(-1);
        }
    }

    private synchronized void addBusy(int more) {
        setBusy(busyOwners + more);
    }

    private synchronized void setBusy(int busyNow) {
        long nowNanos = clock.nanoTime();
        idleNanos = idleNanos(nowNanos);
        changedNanos = nowNanos;
        busyOwners = busyNow;
        hasWorked |= busyNow > 0;
    }

    private long idleNanos(long nowNanos) {
        return idleNanos + (nowNanos - changedNanos) / owners * (owners - busyOwners);
    }

    /// Whether a thread has ever worked on the queue.
    public synchronized boolean hasWorked() {
        return hasWorked;
    }

    /// Returns the number of queued tasks, excluding timers that are not yet due.
    public int waiting() {
        IntSupplier tasks;
        synchronized (this) {
            tasks = waiting;
        }
        return tasks.getAsInt();
    }

    /// Returns the fraction of time, from 0 to 1, that the queue's thread waited for a task. It
    /// covers at least the last 30 seconds, or the time since the previous read if that is longer.
    public synchronized double idleShare() {
        long nowNanos = clock.nanoTime();
        var now = new Sample(nowNanos, idleNanos(nowNanos));
        if (now.nanos() - last.nanos() >= WINDOW_NANOS) {
            before = last;
            last = now;
        }
        long passedNanos = now.nanos() - before.nanos();
        return passedNanos <= 0 ? 1 : (double) (now.idleNanos() - before.idleNanos()) / passedNanos;
    }
}
