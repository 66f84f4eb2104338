package dev.odradek.broker.tier.read;

import dev.odradek.base.logging.BugLog;
import dev.odradek.base.task.QueueLoad;
import dev.odradek.base.task.Tasks;
import dev.odradek.base.task.WorkerPool;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.tier.store.StoreException;
import dev.odradek.broker.tier.store.StoreException.Kind;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/// The threads that wait for reads from remote storage (`remote.log.reader.threads`).
///
/// Thread-safe.
public final class ReaderPool implements AutoCloseable {
    private static final BugLog bugs = new BugLog(LoggerFactory.getLogger(ReaderPool.class));

    /// Reads change nothing, so a node that stops abandons them after this time.
    private static final long CLOSE_TIMEOUT_MS = 200;

    private final WorkerPool workers;
    private final IntSupplier threads;
    private final int queuedMax;
    private final QueueLoad load;
    private final AtomicInteger queued = new AtomicInteger();
    private volatile boolean closed;

    /// A task that may block on the store.
    @FunctionalInterface
    public interface Read<T extends @Nullable Object> {
        T run() throws StoreException;
    }

    /// @param queuedMax the number of tasks that may wait for a thread
    ///   (`remote.log.reader.max.pending.tasks`)
    public ReaderPool(Tasks tasks, Clock clock, IntSupplier threads, int queuedMax) {
        this.workers = tasks.pool("remote-log-reader", threads);
        this.threads = threads;
        this.queuedMax = queuedMax;
        this.load = new QueueLoad(clock, threads.getAsInt());
    }

    /// Runs a task on a reader thread, unless the future is cancelled before the task starts.
    ///
    /// @return a future that fails only with a [StoreException]; of kind `UNAVAILABLE` if the queue
    ///   is full or the pool is closed
    public <T extends @Nullable Object> CompletableFuture<T> submit(Read<T> read) {
        if (isFull()) {
            return CompletableFuture.failedFuture(
                    new StoreException(
                            Kind.UNAVAILABLE,
                            ("%d reads from remote storage are already queued, the limit of"
                                            + " remote.log.reader.max.pending.tasks")
                                    .formatted(queuedMax)));
        }
        var result = new CompletableFuture<T>();
        if (!execute(() -> complete(result, read))) {
            result.completeExceptionally(stopping());
        }
        return result;
    }

    /// Runs a task regardless of the queue's limit, for a caller that limits its tasks itself.
    ///
    /// @return false if the pool is closed
    boolean execute(Runnable task) {
        queued.incrementAndGet();
        boolean isAccepted =
                workers.tryExecute(() -> {
                    queued.decrementAndGet();
                    load.run(task);
                });
        if (!isAccepted) {
            queued.decrementAndGet();
        }
        return isAccepted;
    }

    private <T extends @Nullable Object> void complete(CompletableFuture<T> result, Read<T> read) {
        try {
            if (!result.isDone()) {
                result.complete(call(read));
            }
        } catch (StoreException e) {
            result.completeExceptionally(e);
        }
    }

    /// Runs a task on the current thread, and reports any failure as a [StoreException].
    <T extends @Nullable Object> T call(Read<T> read) throws StoreException {
        if (closed) {
            throw stopping();
        }
        try {
            return read.run();
        } catch (OutOfMemoryError e) {
            throw new StoreException(Kind.UNAVAILABLE, "Out of memory: " + e.getMessage(), e);
        } catch (RuntimeException | LinkageError | VirtualMachineError bug) {
            bugs.report("reading from remote storage", bug);
            throw new StoreException(Kind.UNAVAILABLE, bug.toString(), bug);
        }
    }

    private static StoreException stopping() {
        return new StoreException(Kind.UNAVAILABLE, "The broker is shutting down");
    }

    /// Returns the number of tasks that one caller of [#execute] may have queued or running. It
    /// keeps all threads busy, and leaves at least half of the queue to [#submit].
    int tasksMax() {
        int count = threads.getAsInt();
        return count + Math.min(count, queuedMax / 2);
    }

    /// Whether the queue has reached its limit.
    boolean isFull() {
        return queued.get() >= queuedMax;
    }

    /// Returns the number of tasks that wait for a thread.
    int queued() {
        return queued.get();
    }

    /// Returns the fraction of time, from 0 to 1, that the threads were idle.
    double idleShare() {
        return Math.max(0, load.idleShare());
    }

    /// Fails the queued tasks, and interrupts the running ones after a short wait.
    @Override
    public void close() {
        closed = true;
        workers.close(CLOSE_TIMEOUT_MS);
    }
}
