package dev.odradek.base.disk;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.logging.BugLog;
import dev.odradek.base.task.Tasks;
import dev.odradek.base.task.WorkerPool;
import dev.odradek.base.time.Clock;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Performs reads that miss the page cache ("cold" reads), so that event loops do not block on the
/// disk. It loads the missing byte ranges of a file, and reads ahead for sequential readers.
///
/// ```
///   event loop: in the page cache? -- yes --> send
///                                  -- no ---> directory queue -> worker -> event loop: send
/// ```
///
/// Each log directory has its own queue and a fixed share of the pool's threads, so a stalled
/// directory does not affect the others. Waiting readers take priority over read-ahead.
///
/// Thread-safe. Submitted tasks run on the pool.
public final class ColdReads implements AutoCloseable {
    /// The number of read queues ([Lane]) in addition to one per log directory: one for the
    /// metadata log, and one for partitions that were removed during a fetch.
    private static final int OTHER_LANES = 2;

    /// The minimum number of bytes to load into the page cache at once, because a small read is
    /// usually followed by more reads.
    private static final long LOAD_BYTES_MIN = 1024 * 1024;

    /// The read-ahead distance for a sequential reader.
    static final long READ_AHEAD_BYTES = 8 * 1024 * 1024;

    /// The maximum number of queued read-ahead ranges per directory. Further ranges are dropped.
    private static final int MAX_QUEUED_READ_AHEADS = 64;

    private static final Logger log = LoggerFactory.getLogger(ColdReads.class);

    private final WorkerPool pool;
    private final IntSupplier threadsPerDirectory;
    private final Clock clock;
    private final Map<Path, Lane> lanes = new ConcurrentHashMap<>();
    private final AtomicInteger busyLanes = new AtomicInteger();
    private final LongAdder waits = new LongAdder();
    private volatile boolean closed;

    /// @param pool has `threadsPerDirectory` threads for each directory; closed with this object
    public ColdReads(WorkerPool pool, int threadsPerDirectory, Clock clock) {
        this(pool, () -> threadsPerDirectory, clock);
    }

    private ColdReads(WorkerPool pool, IntSupplier threadsPerDirectory, Clock clock) {
        this.pool = pool;
        this.threadsPerDirectory = threadsPerDirectory;
        this.clock = clock;
    }

    /// Creates the workers of a node. Threads start on demand.
    public static ColdReads open(
            Tasks tasks, int logDirectories, IntSupplier threadsPerDirectory, Clock clock) {
        long lanes = (long) logDirectories + OTHER_LANES;
        return new ColdReads(
                tasks.pool(
                        "cold-read",
                        () ->
                                Math.clamp(
                                        lanes * threadsPerDirectory.getAsInt(),
                                        1,
                                        Integer.MAX_VALUE)),
                threadsPerDirectory,
                clock);
    }

    /// Notified when a byte range has been loaded into the page cache, or the load has failed.
    public interface LoadCallback {
        /// Called on a worker thread, or on the caller's thread if the pool has shut down.
        ///
        /// @param failure null if the range is in memory
        void onLoaded(@Nullable IOException failure);
    }

    /// Returns how many reads had to wait for a disk.
    public long waits() {
        return waits.sum();
    }

    /// Whether no read is in flight in any directory. Costs one volatile read.
    public boolean isIdle() {
        return busyLanes.get() == 0;
    }

    /// Whether a log directory has reads in flight, and none has completed for
    /// [DiskThresholds#NO_PROGRESS_MS].
    public boolean isStalled(Path directory) {
        Lane lane = isIdle() ? null : lanes.get(directory);
        return lane != null && lane.isStalled();
    }

    /// Runs `task` on a thread that may block on a log directory.
    ///
    /// @return false if the pool has shut down because the node is stopping
    public boolean execute(Path directory, Runnable task) {
        waits.increment();
        return lane(directory).add(task);
    }

    /// Loads a range into the page cache, then notifies `loaded`.
    ///
    /// @param lease a lease on a file in a partition directory; the caller holds it until the
    ///   callback runs
    /// @param onDiskError called on the worker before `loaded`, if the disk has failed the read
    public void load(
            FileLease lease,
            long position,
            long sizeBytes,
            Consumer<IOException> onDiskError,
            LoadCallback loaded) {
        boolean accepted =
                execute(
                        logDirectory(lease.file()),
                        () -> {
                            IOException failure;
                            try {
                                failure = loadNow(lease.file(), position, sizeBytes, onDiskError);
                            } catch (RuntimeException | LinkageError | VirtualMachineError bug) {
                                // The waiting reader must be notified even after a bug.
                                loaded.onLoaded(
                                        new IOException(BugLog.message("reading a file"), bug));
                                throw bug;
                            }
                            loaded.onLoaded(failure);
                        });
        if (!accepted) {
            loaded.onLoaded(
                    new IOException("Cannot read from disk because the node is shutting down"));
        }
    }

    /// @return the failure, or null if the range is in memory
    private static @Nullable IOException loadNow(
            DiskFile file, long position, long sizeBytes, Consumer<IOException> onDiskError) {
        try {
            file.load(position, Math.max(sizeBytes, LOAD_BYTES_MIN));
            return null;
        } catch (ClosedChannelException e) {
            // A shutdown has interrupted the read.
            return e;
        } catch (IOException e) {
            onDiskError.accept(e);
            return e;
        }
    }

    /// Starts read-ahead for a reader that has received everything up to `position`, unless the
    /// following data is already in memory. Returns immediately.
    ///
    /// @param lease held by the caller during the call
    public void prefetch(FileLease lease, long position) {
        DiskFile file = lease.file();
        long probe = position + READ_AHEAD_BYTES / 2;
        try {
            if (probe >= file.sizeBytes() || file.isResident(probe, 1)) {
                return;
            }
        } catch (IOException e) {
            // Read-ahead is optional. The actual read reports the error.
            return;
        }
        lane(logDirectory(file)).addReadAhead(lease, position);
    }

    /// Shuts down the pool and lets the reads in progress complete.
    @Override
    public void close() {
        closed = true;
        pool.close();
    }

    private Lane lane(Path directory) {
        Lane known = lanes.get(directory);
        return known != null ? known : lanes.computeIfAbsent(directory, _ -> new Lane());
    }

    /// Returns the log directory of a file in a partition directory.
    private static Path logDirectory(DiskFile file) {
        return parent(parent(file.path()));
    }

    private static Path parent(Path path) {
        return Objects.requireNonNullElse(path.getParent(), path);
    }

    private boolean submit(Runnable task) {
        return pool.tryExecute(task);
    }

    /// Identifies a read-ahead range by an aligned index, which is the same for readers at nearby
    /// positions.
    private record ReadAheadRange(Path file, long number) {}

    /// The queued reads of one directory.
    @OwnedBy("its own monitor")
    private final class Lane {
        private final ArrayDeque<Runnable> demandReads = new ArrayDeque<>();
        private final ArrayDeque<Runnable> readAheads = new ArrayDeque<>();
        private final Set<ReadAheadRange> inFlight = new HashSet<>();
        // Written under the monitor, read by any thread.
        private volatile int running;
        private volatile long progressMs;

        boolean isStalled() {
            return running > 0 && clock.monotonicMs() - progressMs > DiskThresholds.NO_PROGRESS_MS;
        }

        synchronized boolean add(Runnable task) {
            if (closed) {
                return false;
            }
            demandReads.add(task);
            boolean accepted = false;
            try {
                accepted = start();
            } finally {
                if (!accepted) {
                    // The caller treats the task as rejected, so it must not run later.
                    demandReads.removeLast();
                }
            }
            return accepted;
        }

        synchronized void addReadAhead(FileLease lease, long position) {
            var range = new ReadAheadRange(lease.file().path(), position / (READ_AHEAD_BYTES / 2));
            if (closed || readAheads.size() >= MAX_QUEUED_READ_AHEADS || !inFlight.add(range)) {
                return;
            }
            lease.retain();
            readAheads.add(() -> readAhead(lease, position, range));
            start();
        }

        private boolean start() {
            if (running >= threadsPerDirectory.getAsInt()) {
                return true;
            }
            running(running + 1);
            boolean started = false;
            try {
                started = submit(this::work);
            } catch (OutOfMemoryError e) {
                // The OS cannot create a thread now. The running workers take over this task.
                log.warn(
                        "Failed to start another thread for reads that miss the page cache; they"
                                + " will wait for the existing threads: {}",
                        e.getMessage());
            } finally {
                if (!started) {
                    running(running - 1);
                }
            }
            return started || running > 0;
        }

        private void running(int count) {
            if (running == 0) {
                progressMs = clock.monotonicMs();
                busyLanes.incrementAndGet();
            } else if (count == 0) {
                busyLanes.decrementAndGet();
            }
            running = count;
        }

        private void work() {
            Runnable task = next();
            while (task != null) {
                try {
                    task.run();
                } catch (RuntimeException | Error bug) {
                    leave();
                    throw bug;
                }
                progressMs = clock.monotonicMs();
                task = next();
            }
        }

        private synchronized @Nullable Runnable next() {
            ArrayDeque<Runnable> queue = demandReads.isEmpty() ? readAheads : demandReads;
            // After the limit was lowered, surplus workers leave the threads to other directories.
            Runnable task = running > threadsPerDirectory.getAsInt() ? null : queue.poll();
            if (task == null) {
                running(running - 1);
            }
            return task;
        }

        private synchronized void leave() {
            running(running - 1);
            if (!demandReads.isEmpty() || !readAheads.isEmpty()) {
                start();
            }
        }

        private void readAhead(FileLease lease, long position, ReadAheadRange range) {
            try {
                lease.file().load(position, READ_AHEAD_BYTES);
            } catch (IOException e) {
                // Read-ahead is optional. The actual read reports the error.
                log.debug("Read-ahead of {} failed: {}", range.file(), e.toString());
            } finally {
                lease.release();
                forget(range);
            }
        }

        private synchronized void forget(ReadAheadRange range) {
            inFlight.remove(range);
        }
    }
}
