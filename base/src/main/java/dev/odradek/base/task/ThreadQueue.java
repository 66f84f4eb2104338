package dev.odradek.base.task;

import dev.odradek.base.check.Invariant;
import dev.odradek.base.time.Clock;
import java.util.ArrayDeque;
import java.util.PriorityQueue;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// A single thread with a task queue and a timer heap under one lock. The thread blocks until the
/// next task or deadline, so an idle queue costs nothing.
final class ThreadQueue implements TaskQueue {
    private final String name;
    private final int capacity;
    private final Clock clock;
    private final QueueLoad load;
    private final BiConsumer<String, Throwable> onFailure;

    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    // Guarded by lock.
    private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
    private final PriorityQueue<Timer> timers = new PriorityQueue<>();
    private long nextTimerSequence;
    private boolean closed;
    private @Nullable Thread thread;

    ThreadQueue(
            String name,
            int capacity,
            Clock clock,
            QueueLoad load,
            BiConsumer<String, Throwable> onFailure) {
        Invariant.check(
                capacity > 0, "capacity of queue %s must be positive, not %d", name, capacity);
        this.name = name;
        this.capacity = capacity;
        this.clock = clock;
        this.load = load;
        this.onFailure = onFailure;
    }

    /// Returns the number of queued tasks.
    int waiting() {
        lock.lock();
        try {
            return tasks.size();
        } finally {
            lock.unlock();
        }
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public boolean offer(Runnable task) {
        lock.lock();
        try {
            if (closed || tasks.size() >= capacity) {
                return false;
            }
            add(task);
            return true;
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void execute(Runnable task) {
        lock.lock();
        try {
            if (closed) {
                throw new QueueClosedException(name);
            }
            add(task);
        } finally {
            lock.unlock();
        }
    }

    @Override
    public ScheduledTask schedule(long delayMs, Runnable task) {
        Invariant.check(delayMs >= 0, "negative delay of %d ms on queue %s", delayMs, name);
        lock.lock();
        try {
            var timer = new Timer(deadlineNanos(delayMs), nextTimerSequence++, task);
            if (!closed) {
                startOrWake();
                timers.add(timer);
            }
            return timer;
        } finally {
            lock.unlock();
        }
    }

    @Override
    public boolean isOwner() {
        return Thread.currentThread().equals(thread);
    }

    @Override
    public void close() {
        Invariant.check(!isOwner(), "queue %s cannot be closed from its own thread", name);
        Thread last;
        lock.lock();
        try {
            closed = true;
            timers.clear();
            changed.signal();
            last = thread;
        } finally {
            lock.unlock();
        }
        if (last != null) {
            joinUninterruptibly(last);
        }
    }

    private long deadlineNanos(long delayMs) {
        long now = clock.nanoTime();
        long delayNanos =
                delayMs > Long.MAX_VALUE / 4_000_000 ? Long.MAX_VALUE / 4 : delayMs * 1_000_000;
        return now + delayNanos;
    }

    private void add(Runnable task) {
        startOrWake();
        tasks.add(task);
    }

    /// Called with the lock held, so that the thread sees the task or timer that the caller adds
    /// next.
    private void startOrWake() {
        if (thread != null) {
            changed.signal();
            return;
        }
        var started = new Thread(this::run, name);
        thread = started;
        boolean runs = false;
        try {
            started.start();
            runs = true;
        } finally {
            if (!runs) {
                // The OS cannot create a thread now. The next submission tries again.
                thread = null;
            }
        }
    }

    private void run() {
        load.markBusy();
        for (Runnable task = next(); task != null; task = next()) {
            try {
                task.run();
            } catch (Throwable failure) {
                reportFailure(failure);
            }
        }
    }

    private void reportFailure(Throwable failure) {
        try {
            onFailure.accept(name, failure);
        } catch (Throwable handlerFailure) {
            // The handler itself failed, for example for lack of memory. The remaining tasks must
            // still run.
            failure.addSuppressed(handlerFailure);
        }
    }

    /// Returns the next task or due timer, or null if the queue is closed and empty.
    private @Nullable Runnable next() {
        lock.lock();
        try {
            while (true) {
                Timer first = timers.peek();
                long waitNanos =
                        first == null ? Long.MAX_VALUE : first.deadlineNanos - clock.nanoTime();
                if (waitNanos <= 0) {
                    return timers.poll();
                }
                Runnable task = tasks.poll();
                if (task != null) {
                    return task;
                }
                if (closed) {
                    return null;
                }
                load.markIdle();
                await(waitNanos);
                load.markBusy();
            }
        } finally {
            lock.unlock();
        }
    }

    @SuppressWarnings(
            "WaitNotInLoop") // next() loops and rechecks the tasks, the timers and the closed flag.
    private void await(long waitNanos) {
        try {
            if (waitNanos == Long.MAX_VALUE) {
                changed.await();
            } else {
                changed.awaitNanos(waitNanos);
            }
        } catch (InterruptedException e) {
            // An interrupt is unexpected: only the queue owns this thread, and close() stops it
            // without one.
            reportFailure(e);
        }
    }

    private static void joinUninterruptibly(Thread thread) {
        boolean interrupted = false;
        while (true) {
            try {
                thread.join();
                break;
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /// Ordered by deadline, then by creation, so that timers with equal deadlines fire in
    /// scheduling order.
    private final class Timer implements ScheduledTask, Runnable, Comparable<Timer> {
        private final long deadlineNanos;
        private final long sequence;
        private @Nullable Runnable task;

        Timer(long deadlineNanos, long sequence, Runnable task) {
            this.deadlineNanos = deadlineNanos;
            this.sequence = sequence;
            this.task = task;
        }

        @Override
        public void cancel() {
            lock.lock();
            try {
                task = null;
                timers.remove(this);
            } finally {
                lock.unlock();
            }
        }

        @Override
        public void run() {
            Runnable due;
            lock.lock();
            try {
                due = task;
                task = null;
            } finally {
                lock.unlock();
            }
            if (due != null) {
                due.run();
            }
        }

        @Override
        public int compareTo(Timer other) {
            int byDeadline = Long.compare(deadlineNanos - other.deadlineNanos, 0);
            return byDeadline != 0 ? byDeadline : Long.compare(sequence, other.sequence);
        }
    }
}
