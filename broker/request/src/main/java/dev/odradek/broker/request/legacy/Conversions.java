package dev.odradek.broker.request.legacy;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.odradek.base.task.Tasks;
import dev.odradek.base.task.WorkerPool;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import org.jspecify.annotations.Nullable;

/// The workers and the heap for converting records in one direction. Produce and Fetch have an
/// instance each, so consumers cannot block producers.
///
/// The number of workers and [#batchBytesMax] bound the temporary memory. A result that outlives
/// its task counts from [#hold] to [#release], and no task starts while the results exceed their
/// limit. Tasks start in order, and must not wait for a disk.
///
/// Thread-safe.
final class Conversions implements AutoCloseable {
    private static final int PROCESSORS_PER_WORKER = 2;

    /// In the worst case, a worker needs an eighth of the heap.
    private static final int WORKERS_MAX = 4;

    private static final long HEAP_BYTES_PER_WORKER = 512L << 20;

    /// A result may take this fraction of the free memory, so that hundreds of unread results do
    /// not exhaust it.
    private static final int SHARES = 32;

    private static final int SHARE_BYTES_MIN = 64 << 10;
    private static final int SHARE_BYTES_MAX = 4 << 20;

    private final WorkerPool pool;
    private final int workers;
    private final long limitBytes;

    @GuardedBy("this")
    private final SequencedSet<Runnable> waiting = new LinkedHashSet<>();

    @GuardedBy("this")
    private long heldBytes;

    @GuardedBy("this")
    private int running;

    @GuardedBy("this")
    private boolean closed;

    /// @param heapBytes the heap limit of the node, of which the results may take an eighth
    Conversions(Tasks tasks, String name, long heapBytes) {
        this.workers =
                Math.clamp(
                        heapBytes / HEAP_BYTES_PER_WORKER,
                        1,
                        Math.clamp(tasks.processors() / PROCESSORS_PER_WORKER, 1, WORKERS_MAX));
        this.pool = tasks.pool(name, workers);
        this.limitBytes = heapBytes / 8;
    }

    /// Returns the size of the largest batch or record of which a task may keep a few copies.
    int batchBytesMax() {
        return Math.clamp(limitBytes / 4, 1, 1 << 30);
    }

    /// Returns the size at which a task should end its result, if it has the choice.
    synchronized int shareBytes() {
        return Math.clamp(
                (limitBytes - heldBytes) / (SHARES + waiting.size()),
                SHARE_BYTES_MIN,
                SHARE_BYTES_MAX);
    }

    /// Returns the size at which a task must end its result, even if the client then has to retry.
    long resultBytesMax() {
        return limitBytes / workers;
    }

    /// Queues a task. The requests in flight bound the queue, because each has at most one task.
    ///
    /// @return false if the node is stopping; the task then never runs
    boolean submit(Runnable task) {
        synchronized (this) {
            if (closed) {
                return false;
            }
            waiting.add(task);
        }
        startTasks();
        return true;
    }

    /// @return whether the task was still queued, and so never runs
    synchronized boolean cancel(Runnable task) {
        return waiting.remove(task);
    }

    /// Counts a result. Called by its task.
    synchronized void hold(long bytes) {
        heldBytes += bytes;
    }

    void release(long bytes) {
        hold(-bytes);
        startTasks();
    }

    synchronized long heldBytes() {
        return heldBytes;
    }

    /// Whether clients that do not read their results should be disconnected.
    boolean isScarce() {
        return heldBytes() > limitBytes / 2;
    }

    /// Runs the queued tasks regardless of memory, so that they release what they hold.
    @Override
    public void close() {
        synchronized (this) {
            closed = true;
        }
        startTasks();
        pool.close();
    }

    private void startTasks() {
        while (next() instanceof Runnable task) {
            if (!pool.tryExecute(() -> run(task))) {
                task.run();
            }
        }
    }

    private synchronized @Nullable Runnable next() {
        if (waiting.isEmpty() || (!closed && (running >= workers || heldBytes >= limitBytes))) {
            return null;
        }
        running++;
        return waiting.removeFirst();
    }

    private void run(Runnable task) {
        try {
            task.run();
        } finally {
            synchronized (this) {
                running--;
            }
            startTasks();
        }
    }
}
