package dev.odradek.log.node;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.odradek.base.disk.Disk;
import dev.odradek.base.logging.BugLog;
import dev.odradek.base.logging.RateLimitedLog;
import dev.odradek.base.measure.Timer;
import dev.odradek.base.task.Tasks;
import dev.odradek.base.task.WorkerPool;
import dev.odradek.base.time.Clock;
import dev.odradek.log.DirectoryIo;
import dev.odradek.log.LogEnvironment;
import dev.odradek.log.LogFailureException;
import dev.odradek.log.PartitionLog;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Flushes logs in the background when no config requires a flush, so that a power failure loses
/// only the records of the last flush window (see [AdaptiveWindow]) and the recovery point never
/// lags far. Appends do not wait for these flushes, unless [FlushWindow#slowsAppends] is set and
/// flushing falls behind.
///
/// Flushes run in rounds, and only while there is something to flush or the window has to shrink,
/// so an idle node is not woken up.
///
/// Many logs in one directory are made durable by one flush of their file system, provided that
/// such a flush reports every write failure. Otherwise, or if there are few logs, each log gets its
/// own `fdatasync`.
///
/// Each log directory has one instance, which runs one round at a time on the directory's workers.
final class WriteBack implements DirectoryIo.Flusher {
    private static final Logger log = LoggerFactory.getLogger(WriteBack.class);
    private static final BugLog bugs = new BugLog(log);

    private static final int LOGS_PER_THREAD = 8;

    // The minimum interval between recovery point checkpoints. After a crash, the next process
    // rewrites everything written since the last checkpoint.
    private static final long CHECKPOINT_MS_MIN = 5_000;

    // The interval between checkpoints is also at least this multiple of the time that a checkpoint
    // takes, which matters with very many logs.
    private static final long CHECKPOINT_PAUSE_FACTOR = 50;

    private final Clock clock;
    private final Disk disk;
    private final Tasks tasks;
    private final LogDirectory directory;
    private final AdaptiveWindow window;
    private final boolean slowsAppends;
    private final Timer flushes;
    private final Runnable checkpoint;

    private long nextCheckpointMs;

    // Whether a round is scheduled. Written under this object's monitor.
    private volatile boolean armed;

    @GuardedBy("this")
    private boolean started;

    // The logs written to since the last round started.
    @GuardedBy("this")
    private Set<PartitionLog> unflushed = new LinkedHashSet<>();

    private volatile boolean hasWritten;

    // Everything appended before this time is durable. Valid only while `armed` is true.
    private volatile long flushedBeforeMs;
    private volatile boolean flushing;
    private final RateLimitedLog warnOnce = RateLimitedLog.once(log);

    /// @param checkpoint writes the recovery points, for the next startup
    WriteBack(
            LogEnvironment environment,
            Tasks tasks,
            LogDirectory directory,
            FlushWindow window,
            Runnable checkpoint) {
        this.clock = environment.clock();
        this.disk = environment.disk();
        this.tasks = tasks;
        this.directory = directory;
        this.window = new AdaptiveWindow(directory.path(), window, clock.monotonicMs());
        this.slowsAppends = window.slowsAppends();
        this.flushes = environment.flushes();
        this.checkpoint = checkpoint;
        this.nextCheckpointMs = clock.monotonicMs() + CHECKPOINT_MS_MIN;
        this.flushedBeforeMs = clock.monotonicMs();
    }

    @Override
    public void onUnflushedData(PartitionLog written) {
        synchronized (this) {
            unflushed.add(written);
            hasWritten = true;
        }
        arm();
    }

    private synchronized Set<PartitionLog> takeWritten() {
        Set<PartitionLog> taken = unflushed;
        unflushed = new LinkedHashSet<>();
        hasWritten = false;
        return taken;
    }

    /// Starts the rounds: two per window while there are writes.
    synchronized void start() {
        started = window.lengthMs() > 0;
        if (armed) {
            scheduleRound();
        }
    }

    /// Schedules a round if any log has been written to and no round is scheduled yet. May be
    /// called from any thread.
    private void arm() {
        if (armed || !hasWritten) {
            return;
        }
        synchronized (this) {
            if (!armed) {
                flushedBeforeMs = clock.monotonicMs();
                armed = true;
                scheduleRound();
            }
        }
    }

    @GuardedBy("this")
    private void scheduleRound() {
        if (started) {
            long delayMs = Math.max(1, window.lengthMs() / 2);
            directory.io().schedule(delayMs, this::runRoundAndReschedule);
        }
    }

    private void runRoundAndReschedule() {
        try {
            round();
        } finally {
            synchronized (this) {
                armed = hasWritten || window.isGrown();
                if (armed) {
                    scheduleRound();
                }
            }
            // Check again, because a concurrent writer may have seen the old value of `armed` and
            // not scheduled a round.
            arm();
        }
    }

    /// Returns an upper bound on the age of the oldest unflushed record in ms, or 0 if all are
    /// flushed.
    long unflushedMs() {
        return armed && (flushing || hasWritten) ? clock.monotonicMs() - flushedBeforeMs : 0;
    }

    @Override
    public boolean isBehind() {
        return slowsAppends && isTooOld(unflushedMs());
    }

    @Override
    public boolean isOverloaded() {
        return window.lengthMs() > 0 && isBehind();
    }

    private boolean isTooOld(long unflushedMs) {
        return unflushedMs / 2.0 > window.lengthMs();
    }

    long windowMs() {
        return window.lengthMs();
    }

    /// Flushes what has been written since the last round.
    void round() {
        long startMs = clock.monotonicMs();
        flushing = hasWritten;
        Set<PartitionLog> written = takeWritten();
        List<PartitionLog> due =
                written.stream().filter(each -> each.maintenance().needsBackgroundFlush()).toList();
        LongSummaryStatistics sizes =
                due.stream()
                        .mapToLong(each -> each.maintenance().unflushedBytes())
                        .filter(bytes -> bytes > 0)
                        .summaryStatistics();
        flush(due);
        long endMs = clock.monotonicMs();
        if (!due.isEmpty()) {
            warnIfBehind(endMs - flushedBeforeMs);
        }
        window.adapt(
                new AdaptiveWindow.Round(
                        (int) sizes.getCount(),
                        sizes.getSum(),
                        startMs - flushedBeforeMs,
                        endMs - startMs),
                endMs);
        flushedBeforeMs = startMs;
        flushing = false;
        if (!written.isEmpty() && clock.monotonicMs() >= nextCheckpointMs) {
            checkpoint();
        }
    }

    private void checkpoint() {
        long startMs = clock.monotonicMs();
        try {
            checkpoint.run();
        } catch (LogFailureException e) {
            log.error("{}", e.toString());
        }
        long endMs = clock.monotonicMs();
        nextCheckpointMs =
                endMs + Math.max(CHECKPOINT_MS_MIN, CHECKPOINT_PAUSE_FACTOR * (endMs - startMs));
    }

    private void warnIfBehind(long unflushedMs) {
        if (isTooOld(unflushedMs)) {
            warnOnce.warn(() ->
                    ("Flushes of %s are falling behind: records were unflushed for %s ms, and the"
                                    + " flush window is %s ms. With odradek.flush.window.slows.appends=true,"
                                    + " acknowledgements would wait for the disk. This is logged once")
                            .formatted(directory.path(), unflushedMs, window.lengthMs()));
        }
    }

    private void flush(List<PartitionLog> logs) {
        try {
            if (logs.size() < GroupFlush.LOGS_MIN) {
                logs.forEach(this::flush);
                return;
            }
            // Flush logs with data from an earlier process individually, because a writeback
            // failure from before this process started can only be detected on the log's own files.
            inParallel(
                    logs.stream()
                            .filter(each -> each.maintenance().hasUnflushedFromEarlierProcess())
                            .toList());
            if (!flushTogether(logs)) {
                inParallel(logs);
            }
        } catch (RuntimeException | LinkageError | VirtualMachineError bug) {
            bugs.report("flushing the logs in " + directory.path(), bug);
            logs.forEach(this::onUnflushedData);
        }
    }

    private void inParallel(List<PartitionLog> logs) {
        if (!logs.isEmpty()) {
            // Give each thread several logs, because otherwise starting the thread costs more than
            // it saves.
            int threads = Math.clamp(logs.size() / LOGS_PER_THREAD, 1, GroupFlush.THREADS);
            try (WorkerPool pool = tasks.pool(directory.io().poolName("log-write-back"), threads)) {
                logs.forEach(each -> pool.execute(() -> flush(each)));
            }
        }
    }

    private void flush(PartitionLog each) {
        try {
            each.maintenance().flush();
        } catch (LogFailureException e) {
            log.error("{}", e.toString());
        } catch (RuntimeException | LinkageError | VirtualMachineError bug) {
            bugs.report("flushing " + each, bug);
            // Retry the log in the next round.
            onUnflushedData(each);
        }
    }

    private boolean flushTogether(List<PartitionLog> logs) {
        long startNanos = clock.nanoTime();
        try {
            boolean flushed =
                    new GroupFlush(disk, directory.fileSystem(), Iterable::forEach).flush(logs);
            if (flushed) {
                flushes.record(clock.nanoTime() - startNanos);
            }
            return flushed;
        } catch (IOException e) {
            // Flushing each file separately shows which one has failed.
            log.warn(
                    "Failed to flush the file system of {}, flushing its files individually: {}",
                    directory.path(),
                    e.toString());
            return false;
        }
    }
}
