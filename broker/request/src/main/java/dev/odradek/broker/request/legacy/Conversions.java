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
/// The number of workers and [#batchBytesMax] bound the temporary memory. A result, meaning
/// converted records that outlive their task, counts toward a memory limit from [#hold] to
/// [#release]. No task starts while the results exceed that limit. Tasks start in order, and must
/// not wait for a disk.
///
/// Thread-safe.
final class Conversions implements AutoCloseable {
    private static final int PROCESSORS_PER_WORKER = 2;

    /// The maximum number of conversion threads. In the worst case, one of them needs an eighth of
    /// the heap.
    private static final int WORKERS_MAX = 4;

    private static final long HEAP_BYTES_PER_WORKER = 512L << 20;

    /// The number of shares into which the free memory for converted records is divided. One
    /// response gets one share, so that hundreds of unread responses do not exhaust the memory.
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

    /// Returns the size limit of a batch or record to convert. A task may keep a few copies of that
    /// size in memory.
    int batchBytesMax() {
        return Math.clamp(limitBytes / 4, 1, 1 << 30);
    }

    /// Returns the soft size limit for the output of one conversion: a share of the memory that is
    /// still free for converted records.
    synchronized int shareBytes() {
        return Math.clamp(
                (limitBytes - heldBytes) / (SHARES + waiting.size()),
                SHARE_BYTES_MIN,
                SHARE_BYTES_MAX);
    }

    /// Returns the hard size limit for the output of one request's conversion. The task stops
    /// there, even if the client then has to retry the rest.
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

    /// Counts converted records toward the memory limit until [#release]. Called by the task that
    /// converted them.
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

    /// Whether converted records hold more than half of their memory limit. Clients that do not
    /// read their responses should then be disconnected.
    boolean isScarce() {
        return heldBytes() > limitBytes / 2;
    }

    /// Stops the workers. First starts the queued tasks regardless of the memory limit, so that
    /// they release their buffers.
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
