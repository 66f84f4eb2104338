package dev.odradek.log;

import dev.odradek.base.disk.TimedWorker;
import dev.odradek.base.disk.WriteLane;
import dev.odradek.base.task.Tasks;
import dev.odradek.base.task.WorkerPool;
import dev.odradek.base.time.Clock;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/// The threads and the health of one log directory. A slow or stalled disk blocks only the threads
/// of its own directory, and `DiskThresholds` limits how long others wait for them.
///
/// Each kind of work has its own pool, so that it never queues behind another kind:
///
/// | pool | work |
/// | --- | --- |
/// | `log-write` | [#writes] that event loops have handed off |
/// | `log-flush` | flushes that acknowledgements wait for |
/// | `log-worker` | background flushes, retention, checkpoints, deletion, scrubbing, repairs |
/// | `log-change` | [#changes] to the set of logs: creating, deleting and renaming |
/// | `log-space` | measuring the free [#space] |
/// | `directory-request` | the blocking parts of [#requests], such as lookups by timestamp |
///
/// Fetches use `ColdReads`, which also serves the network layer and the metadata log.
///
/// Threads start on demand and exit when idle. Thread-safe.
public final class DirectoryIo implements LogScheduler, AutoCloseable {
    /// The flush pool is larger than the write pool, because a flush uses no CPU while it waits and
    /// a device can serve many flushes at once.
    private static final long FLUSHES_PER_IO_THREAD = 8;

    /// At least two threads, so that one long task, such as a background flush, does not hold up
    /// all others.
    private static final int BACKGROUND_THREADS_MIN = 2;

    /// Caps the write queue regardless of heap size, because queued writes are in direct memory,
    /// which may be much smaller than a large heap.
    private static final long QUEUED_BYTES_MAX = 128L * 1024 * 1024;

    private final Path path;
    private final int number;
    private final DirectoryHealth health;
    private final LogTimers timers;
    private final WorkerPool writers;
    private final WorkerPool flushers;
    private final WorkerPool background;
    private final TimedWorker changes;
    private final DirectorySpace space;
    private final WorkerPool requests;
    private final WriteLane writes;
    private final AtomicBoolean areRequestsClosed = new AtomicBoolean();
    private volatile @Nullable Flusher flusher;
    private volatile DamageListener damageListener = DamageListener.NONE;

    /// The thread limits of each directory, which may change at run time.
    ///
    /// @param recovery `num.recovery.threads.per.data.dir`
    /// @param io `num.io.threads`
    public record Threads(
            IntSupplier recovery, IntSupplier io, IntSupplier writes, IntSupplier requests) {
        public static Threads fixed(int recovery, int io) {
            return new Threads(() -> recovery, () -> io, () -> io, () -> io);
        }
    }

    /// Flushes the directory's logs in the background. [LogScheduler] describes the methods.
    public interface Flusher {
        void onUnflushedData(PartitionLog log);

        boolean isBehind();

        /// Like [#isBehind], but false with a flush window of 0, which makes every append wait
        /// however idle the disk is.
        boolean isOverloaded();
    }

    /// @param directory one of `logDirs`
    public DirectoryIo(
            LogEnvironment environment,
            Tasks tasks,
            LogTimers timers,
            Threads threads,
            List<Path> logDirs,
            Path directory) {
        Clock clock = environment.clock();
        IntSupplier io = threads.io();
        this.path = directory.toAbsolutePath();
        this.number = logDirs.indexOf(directory);
        this.health = new DirectoryHealth(clock, environment.disk(), path, path);
        this.timers = timers;
        this.writers = tasks.pool(poolName("log-write"), threads.writes());
        this.flushers = tasks.pool(poolName("log-flush"), () -> flushThreads(io));
        this.background =
                tasks.pool(
                        poolName("log-worker"),
                        () -> Math.max(io.getAsInt(), BACKGROUND_THREADS_MIN));
        this.changes = new TimedWorker(clock, tasks.pool("log-change", 1), health::isStalled);
        this.space = new DirectorySpace(clock, environment.disk(), tasks, path);
        this.requests = tasks.pool(poolName("directory-request"), threads.requests());
        this.writes = new WriteLane(clock, writers::execute, queuedBytesMax(logDirs.size()));
    }

    private static int flushThreads(IntSupplier ioThreads) {
        return Math.clamp(ioThreads.getAsInt() * FLUSHES_PER_IO_THREAD, 1, Integer.MAX_VALUE);
    }

    /// Returns the write queue limit of one directory: a sixteenth of the maximum heap size, but no
    /// more than [#QUEUED_BYTES_MAX], and no more than a quarter of the heap for all directories
    /// together.
    private static long queuedBytesMax(int directoryCount) {
        long share = Runtime.getRuntime().maxMemory() / Math.max(16, 4L * directoryCount);
        return Math.min(share, QUEUED_BYTES_MAX);
    }

    /// Returns `purpose` with the directory's position in `log.dirs` appended.
    public String poolName(String purpose) {
        return purpose + "-" + number;
    }

    /// Returns the absolute path of the log directory.
    public Path path() {
        return path;
    }

    public DirectoryHealth health() {
        return health;
    }

    public WriteLane writes() {
        return writes;
    }

    public TimedWorker changes() {
        return changes;
    }

    public DirectorySpace space() {
        return space;
    }

    public WorkerPool requests() {
        return requests;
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

    /// Must be called before the first write to a log.
    public void setFlusher(Flusher flusher) {
        this.flusher = flusher;
    }

    @Override
    public void onUnflushedData(PartitionLog log) {
        Objects.requireNonNull(flusher).onUnflushedData(log);
    }

    @Override
    public boolean isBehind() {
        return Objects.requireNonNull(flusher).isBehind();
    }

    /// Whether appends are being slowed because the disk cannot keep up with their flushes.
    public boolean isOverloaded() {
        return Objects.requireNonNull(flusher).isOverloaded();
    }

    public void setDamageListener(DamageListener listener) {
        damageListener = listener;
    }

    @Override
    public DamageListener damageListener() {
        return damageListener;
    }

    /// Closes [#requests], unless it is closed. The wait is limited, because a request may depend
    /// on another component, and must not keep the logs from closing.
    public void closeRequests() {
        if (!areRequestsClosed.getAndSet(true)) {
            requests.close(WorkerPool.CLOSE_TIMEOUT_MS);
        }
    }

    /// Waits for the submitted tasks. Each pool closes before those to which it submits tasks.
    @Override
    public void close() {
        closeRequests();
        changes.close();
        space.close();
        writers.close();
        flushers.close();
        background.close();
    }
}
