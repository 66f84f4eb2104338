package dev.odradek.base.task;

import dev.odradek.base.time.Clock;
import java.util.function.IntSupplier;

/// How much the owner of a queue has to do. A queue tells nothing unless it has an owner of its
/// own, as those of [ThreadTasks] have; until then nothing waits and the owner is idle.
///
/// Threads: the queue writes, any may read.
public final class QueueLoad {
    private static final long WINDOW_NANOS = 30_000_000_000L;

    private final Clock clock;
    private final int owners;
    private IntSupplier waiting = () -> 0;

    // Guarded by the monitor.
    private int busyOwners;
    private long changedNanos;
    private long idleNanos;
    private Look last;
    private Look before;

    /// How long the owner had been idle when somebody looked.
    private record Look(long nanos, long idleNanos) {}

    public QueueLoad(Clock clock) {
        this(clock, 1);
    }

    /// For the queue of a pool, whose threads tell by [#run]; their average counts.
    public QueueLoad(Clock clock, int owners) {
        this.clock = clock;
        this.owners = owners;
        changedNanos = clock.nanoTime();
        last = new Look(changedNanos, 0);
        before = last;
    }

    /// @param tasks how many wait now
    synchronized void ofTasks(IntSupplier tasks) {
        waiting = tasks;
    }

    /// The owner begins to wait for a task.
    void ownerWaits() {
        setBusy(0);
    }

    /// The owner has begun, or goes on.
    void ownerWorks() {
        setBusy(1);
    }

    /// Runs a task as one of the owners.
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
    }

    private long idleNanos(long nowNanos) {
        return idleNanos + (nowNanos - changedNanos) / owners * (owners - busyOwners);
    }

    /// Tasks that wait for the owner; timers do not count before their time.
    public int waiting() {
        IntSupplier tasks;
        synchronized (this) {
            tasks = waiting;
        }
        return tasks.getAsInt();
    }

    /// The share of its time in which the owner waited for a task, from 0 to 1: over the last half
    /// minute at least, and since somebody asked before if that is longer ago.
    public synchronized double idleShare() {
        long nowNanos = clock.nanoTime();
        var now = new Look(nowNanos, idleNanos(nowNanos));
        if (now.nanos() - last.nanos() >= WINDOW_NANOS) {
            before = last;
            last = now;
        }
        long passedNanos = now.nanos() - before.nanos();
        return passedNanos <= 0 ? 1 : (double) (now.idleNanos() - before.idleNanos()) / passedNanos;
    }
}
