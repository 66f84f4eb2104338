package dev.odradek.log.node;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.odradek.base.disk.WriteLane;
import dev.odradek.base.task.Tasks;
import dev.odradek.base.task.WorkerPool;
import dev.odradek.base.time.Clock;
import dev.odradek.log.LogScheduler;
import dev.odradek.log.PartitionLog;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.BooleanSupplier;

/// The thread pools of one log directory. A slow or stalled disk therefore blocks only the threads
/// of its own directory.
///
/// Each kind of work has its own pool, so that it never queues behind another kind:
///
/// | pool | work |
/// | --- | --- |
/// | `log-write` | appends that event loops have handed off |
/// | `log-flush` | flushes that acknowledgements wait for |
/// | `log-worker` | background flushes, retention, checkpoints, deletion |
///
/// Threads start on demand and exit when idle. Thread-safe.
final class DirectoryWorkers implements LogScheduler, AutoCloseable {
    /// The flush pool is larger than the write pool, because a flush uses no CPU while it waits and
    /// a device can serve many flushes at once.
    private static final int FLUSHES_PER_IO_THREAD = 8;

    /// At least two threads, so that one long task, such as a background flush, does not hold up
    /// all others.
    private static final int BACKGROUND_THREADS_MIN = 2;

    /// Caps the write queue regardless of heap size, because queued writes are in direct memory,
    /// which may be much smaller than a large heap.
    private static final long QUEUED_BYTES_MAX = 128L * 1024 * 1024;

    private final LogTimers timers;
    private final int number;
    private final WorkerPool writers;
    private final WorkerPool flushers;
    private final WorkerPool background;
    private final WriteLane writes;

    // The logs written to since the last takeWritten().
    @GuardedBy("this")
    private Set<PartitionLog> written = new LinkedHashSet<>();

    private volatile int threads;
    private volatile boolean hasWritten;
    private volatile BooleanSupplier behind = () -> false;
    private volatile Runnable onWritten = () -> {};

    /// @param directory the path as it appears in `settings`
    DirectoryWorkers(
            Clock clock,
            Tasks tasks,
            LogTimers timers,
            LogDirectorySettings settings,
            Path directory) {
        this.threads = settings.ioThreads();
        this.timers = timers;
        this.number = settings.directories().indexOf(directory);
        this.writers = tasks.pool(poolName("log-write"), () -> threads);
        this.flushers = tasks.pool(poolName("log-flush"), this::flushThreads);
        this.background =
                tasks.pool(poolName("log-worker"), () -> Math.max(threads, BACKGROUND_THREADS_MIN));
        this.writes =
                new WriteLane(
                        clock, writers::execute, queuedBytesMax(settings.directories().size()));
    }

    /// Resizes the pools for a new value of `num.io.threads`.
    void resize(int ioThreads) {
        threads = ioThreads;
    }

    private int flushThreads() {
        return Math.clamp((long) threads * FLUSHES_PER_IO_THREAD, 1, Integer.MAX_VALUE);
    }

    /// Returns the write queue limit of one directory: a sixteenth of the maximum heap size, but no
    /// more than [#QUEUED_BYTES_MAX], and no more than a quarter of the heap for all directories
    /// together.
    private static long queuedBytesMax(int directoryCount) {
        long share = Runtime.getRuntime().maxMemory() / Math.max(16, 4L * directoryCount);
        return Math.min(share, QUEUED_BYTES_MAX);
    }

    /// Returns `purpose` with the directory's position in `log.dirs` appended.
    String poolName(String purpose) {
        return purpose + "-" + number;
    }

    @Override
    public void run(Runnable task) {
        timers.schedule(background, 0, task);
    }

    @Override
    public void schedule(long delayMs, Runnable task) {
        timers.schedule(background, delayMs, task);
    }

    @Override
    public void awaitedFlush(long delayMs, Runnable flush) {
        timers.schedule(flushers, delayMs, flush);
    }

    /// Runs `task` repeatedly, with `intervalMs` between the end of one run and the start of the
    /// next.
    ///
    /// @param intervalMs `Long.MAX_VALUE` disables the task
    void scheduleWithFixedDelay(long initialDelayMs, long intervalMs, Runnable task) {
        if (intervalMs != Long.MAX_VALUE) {
            schedule(
                    Math.max(1, initialDelayMs),
                    () -> {
                        try {
                            task.run();
                        } finally {
                            scheduleWithFixedDelay(intervalMs, intervalMs, task);
                        }
                    });
        }
    }

    @Override
    public WriteLane writes() {
        return writes;
    }

    @Override
    public void onUnflushedData(PartitionLog log) {
        synchronized (this) {
            written.add(log);
            hasWritten = true;
        }
        onWritten.run();
    }

    /// Sets the listener that runs after each [#onUnflushedData], on the writing thread.
    void setWriteListener(Runnable listener) {
        onWritten = listener;
    }

    @Override
    public boolean isBehind() {
        return behind.getAsBoolean();
    }

    /// Sets the predicate that reports whether flushes lag too far behind appends.
    void setBacklogCheck(BooleanSupplier test) {
        behind = test;
    }

    /// Whether [#takeWritten] would return any log.
    boolean hasWritten() {
        return hasWritten;
    }

    /// Returns the logs that were written to since the last call.
    synchronized Set<PartitionLog> takeWritten() {
        Set<PartitionLog> taken = written;
        written = new LinkedHashSet<>();
        hasWritten = false;
        return taken;
    }

    /// Closes the pools and waits for the submitted tasks. The write pool closes first, because
    /// appends submit tasks to the other pools.
    @Override
    public void close() {
        writers.close();
        flushers.close();
        background.close();
    }
}
