package dev.odradek.broker.partition;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.odradek.base.disk.ColdReads;
import dev.odradek.base.task.QueueClosedException;
import dev.odradek.base.task.Tasks;
import dev.odradek.base.task.WorkerPool;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/// Workers for the parts of requests that may block on a log directory, such as offset lookups by
/// timestamp. Each directory has its own pool, so a stalled directory takes no threads from the
/// others.
///
/// Thread-safe. Pools and threads are created on demand.
public final class DirectoryPools implements AutoCloseable {
    private static final String NAME = "directory-request";

    /// The key of the pool for requests that visit several directories in one call.
    private static final Path ANY_DIRECTORY = Path.of("");

    private final Tasks tasks;
    private final IntSupplier threadsPerDirectory;

    @GuardedBy("this")
    private final Map<Path, WorkerPool> pools = new LinkedHashMap<>();

    @GuardedBy("this")
    private boolean closed;

    public DirectoryPools(Tasks tasks, IntSupplier threadsPerDirectory) {
        this.tasks = tasks;
        this.threadsPerDirectory = threadsPerDirectory;
    }

    /// Returns the workers of the directory that holds `partition`.
    ///
    /// @throws QueueClosedException if the node is shutting down
    public WorkerPool of(Partition partition) {
        return pool(directory(partition));
    }

    /// Returns the workers for requests that may block on any directory.
    public WorkerPool ofAnyDirectory() {
        return pool(ANY_DIRECTORY);
    }

    /// Starts collecting the jobs of one request.
    public Batch batch() {
        return new Batch();
    }

    @Override
    public void close() {
        List<WorkerPool> open;
        synchronized (this) {
            closed = true;
            open = List.copyOf(pools.values());
        }
        open.forEach(pool -> pool.close(WorkerPool.CLOSE_TIMEOUT_MS));
    }

    private synchronized WorkerPool pool(Path directory) {
        if (closed) {
            throw new QueueClosedException(NAME);
        }
        int number = pools.size();
        return pools.computeIfAbsent(
                directory, _ -> tasks.pool(NAME + "-" + number, threadsPerDirectory));
    }

    private static Path directory(Partition partition) {
        return ColdReads.logDirectory(partition.log().directory());
    }

    /// The jobs of one request. Jobs for different log directories run in parallel, and jobs for
    /// the same directory run in order.
    public final class Batch {
        private final Map<Path, List<Runnable>> jobs = new LinkedHashMap<>();
        private final AtomicInteger running = new AtomicInteger();
        private volatile @Nullable Throwable failure;

        private Batch() {}

        public void add(Partition partition, Runnable job) {
            jobs.computeIfAbsent(directory(partition), _ -> new ArrayList<>()).add(job);
        }

        /// Runs the jobs.
        ///
        /// @param onEnd called after the last job, on its worker, or immediately if there are no
        ///   jobs; receives the exception of a failed job, or null
        public void start(Consumer<@Nullable Throwable> onEnd) {
            if (jobs.isEmpty()) {
                onEnd.accept(null);
                return;
            }
            running.set(jobs.size());
            jobs.forEach((directory, own) -> pool(directory).execute(() -> run(own, onEnd)));
        }

        private void run(List<Runnable> own, Consumer<@Nullable Throwable> onEnd) {
            try {
                own.forEach(Runnable::run);
            } catch (RuntimeException | LinkageError | VirtualMachineError bug) {
                failure = bug;
            }
            if (running.decrementAndGet() == 0) {
                onEnd.accept(failure);
            }
        }
    }
}
