package dev.odradek.log.compact;

import dev.odradek.base.measure.Meter;
import dev.odradek.base.retry.ExponentialBackoff;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.task.Tasks;
import dev.odradek.base.task.WorkerPool;
import dev.odradek.base.time.Clock;
import dev.odradek.log.segment.DamagedSegmentException;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.compress.CodecUnavailableException;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Compacts logs, dirtiest first, one log per thread. A log that cannot be cleaned is marked as
/// uncleanable, reported once, and retried with exponential backoff, while the other logs continue
/// to be cleaned.
///
/// Logs in a stalled directory are skipped, and a thread that is blocked in such a directory is
/// replaced.
///
/// Thread-safe. The monitor serializes start and stop; the cleaner threads share no lock.
public final class LogCleaner implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(LogCleaner.class);
    private static final long RETRY_MS_MIN = 60_000;
    private static final long RETRY_MS_MAX = 60 * 60_000;
    private static final long STALL_CHECK_MS = 1_000;

    // Whatever has aborted a cleaning may abort the next one too.
    private static final long ABORT_PAUSE_MS = 100;

    private final Clock clock;
    private final Tasks tasks;
    private final TaskQueue timer;
    private final Supplier<? extends Collection<? extends CleanableLog>> logs;
    private final CleanerCheckpoints checkpoints;
    private final long secret0;
    private final long secret1;
    private final Throttle throttle = new Throttle(Double.MAX_VALUE);
    private final Meter io;
    private final Set<TopicPartition> inProgress = ConcurrentHashMap.newKeySet();
    private final Map<TopicPartition, UncleanableLog> uncleanable = new ConcurrentHashMap<>();
    private volatile CleanerLimits limits = CleanerLimits.defaults();
    // One slot per logical cleaner thread. A stopped slot stays in the list until it has aborted
    // its compaction run.
    private final List<Slot> slots = new CopyOnWriteArrayList<>();
    // Held to stop and to replace slots, never during I/O.
    private final Object slotsLock = new Object();
    private @Nullable WorkerPool pool;
    private volatile double dirtyRatioMax;
    private volatile long overdueMsMax;
    private volatile long lastRunMs;

    /// @param timer schedules backoff and throttle delays; its tasks only hand work to the cleaner
    ///   threads
    /// @param random the source of the key hash secret, which must be unpredictable
    /// @param logs supplies all logs of the node
    public LogCleaner(
            Clock clock,
            Tasks tasks,
            TaskQueue timer,
            RandomGenerator random,
            Supplier<? extends Collection<? extends CleanableLog>> logs,
            CleanerCheckpoints checkpoints) {
        this.clock = clock;
        this.io = new Meter("bytes", clock);
        this.tasks = tasks;
        this.timer = timer;
        this.logs = logs;
        this.checkpoints = checkpoints;
        this.secret0 = random.nextLong();
        this.secret1 = random.nextLong();
        this.lastRunMs = clock.monotonicMs();
    }

    /// Starts or reconfigures the cleaner. Compaction runs in progress start over. Returns once all
    /// runs under the old settings have stopped, unless a run is blocked in a stalled directory.
    public synchronized void start(CleanerLimits newLimits) {
        if (pool != null && newLimits.equals(limits)) {
            return;
        }
        if (slots.stream().anyMatch(Slot::isBlocked)) {
            stopSlots();
        } else {
            stop();
        }
        limits = newLimits;
        throttle.bytesPerSecond(newLimits.ioBytesPerSecond());
        if (!newLimits.enabled() || newLimits.threads() == 0) {
            return;
        }
        if (pool == null) {
            // The pool is unbounded because the number of slots already limits the number of
            // threads.
            pool = tasks.pool("log-cleaner", Integer.MAX_VALUE);
        }
        for (int i = 0; i < newLimits.threads(); i++) {
            addSlot(pool);
        }
    }

    private void addSlot(WorkerPool workers) {
        var slot = new Slot(workers);
        slots.add(slot);
        slot.resume();
    }

    /// Marks all slots as stopped. Each slot aborts its compaction run the next time it is
    /// executed.
    private void stopSlots() {
        synchronized (slotsLock) {
            slots.forEach(slot -> slot.stopped = true);
        }
    }

    /// Stops the cleaner and discards unfinished work.
    @Override
    public synchronized void close() {
        stop();
    }

    private void stop() {
        WorkerPool stopped = pool;
        if (stopped != null) {
            stopSlots();
            stopped.close();
            // Abort the compaction runs of slots that were waiting out a throttle delay.
            slots.forEach(Slot::abandon);
            slots.clear();
            pool = null;
        }
    }

    /// Fully cleans the dirtiest eligible log on the calling thread, without throttling.
    ///
    /// @return false if no log needs cleaning
    public boolean cleanOne() {
        var slot = new Slot(null);
        if (!slot.begin()) {
            return false;
        }
        while (slot.cleaning != null) {
            slot.advance();
        }
        return true;
    }

    /// Returns the meter of bytes read and written by the cleaner.
    public Meter io() {
        return io;
    }

    public CleanerStatus status() {
        var last = new ArrayList<CleaningStats>();
        for (Slot slot : slots) {
            CleaningStats stats = slot.last;
            if (stats != null) {
                last.add(stats);
            }
        }
        return new CleanerStatus(
                last,
                dirtyRatioMax,
                overdueMsMax,
                clock.monotonicMs() - lastRunMs,
                uncleanable.values());
    }

    /// Selects the dirtiest eligible log and starts cleaning it.
    ///
    /// @return null if no compaction run was started
    private @Nullable Cleaning choose(Slot slot) {
        CleaningPlan chosen = claimDirtiest(slot);
        if (chosen == null) {
            return null;
        }
        try {
            ensureCheckpointed(chosen);
            return new Cleaning(chosen, limits, new KeyHash(secret0, secret1));
        } catch (CleaningAbortedException e) {
            log.debug(
                    "Skipped cleaning {} because the log has changed: {}",
                    chosen.log().topicPartition(),
                    e.getMessage());
        } catch (NoSuchFileException e) {
            log.debug(
                    "Skipped cleaning {} because the log has changed: {}",
                    chosen.log().topicPartition(),
                    e.toString());
        } catch (IOException | RuntimeException | LinkageError | VirtualMachineError e) {
            markUncleanable(chosen.log(), e);
        }
        release(chosen);
        return null;
    }

    private @Nullable CleaningPlan claimDirtiest(Slot slot) {
        for (CleaningPlan seen = dirtiest(slot); seen != null; seen = dirtiest(slot)) {
            if (inProgress.add(seen.log().topicPartition())) {
                // Plan again, because another slot may have cleaned the log while this slot
                // examined the other logs.
                CleaningPlan plan = planFor(slot, seen.log(), clock.wallMs());
                if (plan != null && plan.needsCleaning()) {
                    return plan;
                }
                release(seen);
            }
        }
        return null;
    }

    /// Ensures that the log has an entry in `cleaner-offset-checkpoint` before its first segment
    /// swap. Recovery takes that entry as evidence that offset gaps may be due to compaction.
    private void ensureCheckpointed(CleaningPlan chosen) throws IOException {
        if (checkpoints.cleanedUpTo(chosen.log().topicPartition()) == null) {
            checkpoints.cleaned(chosen.log(), chosen.snapshot(), chosen.firstDirtyOffset());
        }
    }

    private @Nullable CleaningPlan dirtiest(Slot slot) {
        long nowMs = clock.wallMs();
        lastRunMs = clock.monotonicMs();
        CleaningPlan dirtiest = null;
        double ratioMax = 0;
        long overdueMax = 0;
        var known = new HashSet<TopicPartition>();
        for (CleanableLog each : logs.get()) {
            known.add(each.topicPartition());
            if (!each.rules().compaction().enabled()
                    || each.isStalled()
                    || each.isBeingRewritten()
                    || inProgress.contains(each.topicPartition())
                    || waitsForRetry(each.topicPartition())) {
                continue;
            }
            CleaningPlan plan = planFor(slot, each, nowMs);
            if (plan == null) {
                continue;
            }
            ratioMax = Math.max(ratioMax, plan.dirtyRatio());
            overdueMax = Math.max(overdueMax, plan.overdueMs());
            if (plan.needsCleaning()
                    && (dirtiest == null || plan.dirtyRatio() > dirtiest.dirtyRatio())) {
                dirtiest = plan;
            }
        }
        dirtyRatioMax = ratioMax;
        overdueMsMax = overdueMax;
        uncleanable.keySet().retainAll(known);
        return dirtiest;
    }

    private boolean waitsForRetry(TopicPartition partition) {
        UncleanableLog entry = uncleanable.get(partition);
        return entry != null && clock.monotonicMs() < entry.retryAtMs();
    }

    private @Nullable CleaningPlan planFor(Slot slot, CleanableLog each, long nowMs) {
        slot.currentLog = each;
        try {
            Long cleanedUpTo = checkpoints.cleanedUpTo(each.topicPartition());
            CleaningPlan plan = CleaningPlan.of(each, cleanedUpTo, nowMs);
            if (!each.isUnchangedSince(plan.snapshot())) {
                // The log is closed or has failed, so there is nothing to clean.
                return null;
            }
            if (plan.checkpointInvalid()) {
                if (!plan.rules().deletes()) {
                    log.warn(
                            "Resetting first dirty offset of {} to the log start offset because"
                                    + " the checkpointed offset {} is outside the range {}..{}",
                            each.topicPartition(),
                            cleanedUpTo,
                            plan.snapshot().startOffset(),
                            plan.snapshot().endOffset());
                }
                checkpoints.cleaned(each, plan.snapshot(), plan.firstDirtyOffset());
            }
            return plan;
        } catch (NoSuchFileException e) {
            // Retention deleted a segment concurrently. Retry in the next round.
            return null;
        } catch (IOException | RuntimeException | LinkageError | VirtualMachineError e) {
            markUncleanable(each, e);
            return null;
        }
    }

    private void markUncleanable(CleanableLog failed, Throwable cause) {
        TopicPartition partition = failed.topicPartition();
        Throwable origin = cause instanceof UncleanableLogException ? cause.getCause() : cause;
        if (origin instanceof DamagedSegmentException damage) {
            failed.suspect(damage.segment(), damage.toString());
        }
        UncleanableLog before = uncleanable.get(partition);
        int failures = before == null ? 1 : before.failures() + 1;
        long waitMs = ExponentialBackoff.delayMs(RETRY_MS_MIN, failures - 1, RETRY_MS_MAX);
        boolean expected =
                cause instanceof UncleanableLogException
                        || cause instanceof CodecUnavailableException;
        String reason = expected ? String.valueOf(cause.getMessage()) : cause.toString();
        var entry = new UncleanableLog(partition, reason, failures, clock.monotonicMs() + waitMs);
        uncleanable.put(partition, entry);
        if (before == null || !before.reason().equals(reason)) {
            log.warn(
                    "Failed to clean {}; marking it as uncleanable. The log grows until a retry"
                            + " succeeds: {}",
                    partition,
                    reason,
                    cause instanceof IOException || expected ? null : cause);
        }
    }

    private void release(CleaningPlan plan) {
        inProgress.remove(plan.log().topicPartition());
    }

    /// One logical cleaner thread, which cleans one log at a time.
    private final class Slot implements Runnable {
        private final @Nullable WorkerPool worker;
        volatile boolean stopped;
        volatile @Nullable CleaningStats last;
        // The log that this slot is planning for or cleaning.
        volatile @Nullable CleanableLog currentLog;
        @Nullable Cleaning cleaning;
        private long startedMs;
        private boolean wasAborted;
        private volatile boolean isRunning;
        private final AtomicBoolean isWatched = new AtomicBoolean();

        Slot(@Nullable WorkerPool worker) {
            this.worker = worker;
        }

        @Override
        public void run() {
            long pauseMs = limits.backoffMs();
            isRunning = true;
            watch();
            try {
                pauseMs = clean();
            } finally {
                // Even after an exception, the other logs must still be cleaned.
                isRunning = false;
                if (stopped) {
                    abandon();
                    slots.remove(this);
                } else {
                    resumeIn(pauseMs);
                }
            }
        }

        boolean isBlocked() {
            CleanableLog current = currentLog;
            return current != null && current.isStalled();
        }

        private void watch() {
            if (isWatched.compareAndSet(false, true)) {
                timer.schedule(STALL_CHECK_MS, this::checkForStall);
            }
        }

        /// Replaces this slot if it is blocked in a stalled log directory. Runs on the timer.
        private void checkForStall() {
            isWatched.set(false);
            synchronized (slotsLock) {
                CleanableLog current = currentLog;
                if (stopped || !isRunning || worker == null) {
                    return;
                }
                if (current == null || !current.isStalled()) {
                    watch();
                    return;
                }
                log.warn(
                        "Cleaning of {} is blocked in a stalled log directory; starting another"
                                + " thread for the other logs",
                        current.topicPartition());
                stopped = true;
                addSlot(worker);
            }
        }

        /// Cleans logs until throttling applies, nothing is left to clean, or the slot is stopped.
        ///
        /// @return the delay in ms before this slot should run again
        private long clean() {
            while (!stopped) {
                if (cleaning == null && !begin()) {
                    return limits.backoffMs();
                }
                long ioBytes = advance();
                long nowNanos = clock.nanoTime();
                io.mark(ioBytes, nowNanos);
                long pauseMs =
                        Math.max(
                                throttle.transferred(ioBytes, nowNanos),
                                wasAborted ? ABORT_PAUSE_MS : 0);
                if (pauseMs > 0) {
                    return pauseMs;
                }
            }
            return 0;
        }

        /// @return false if there is nothing to clean
        boolean begin() {
            wasAborted = false;
            startedMs = clock.monotonicMs();
            cleaning = choose(this);
            if (cleaning == null) {
                currentLog = null;
            }
            return cleaning != null;
        }

        void resume() {
            if (worker != null && !worker.tryExecute(this)) {
                log.debug("Not resuming cleaning because the log cleaner has stopped");
            }
        }

        private void resumeIn(long delayMs) {
            timer.schedule(Math.max(1, delayMs), this::resume);
        }

        /// @return the bytes read and written in this step
        long advance() {
            Cleaning current = cleaning;
            if (current == null) {
                return 0;
            }
            TopicPartition partition = current.plan().log().topicPartition();
            long ioBytesBefore = current.stats().ioBytes();
            boolean more = false;
            try {
                more = current.step();
                if (!more) {
                    finish(current);
                }
            } catch (CleaningAbortedException e) {
                log.info("Aborted cleaning of {}: {}", partition, e.getMessage());
                wasAborted = true;
                more = false;
            } catch (IOException | RuntimeException | LinkageError | VirtualMachineError e) {
                markUncleanable(current.plan().log(), e);
                more = false;
            } finally {
                if (!more) {
                    abandon();
                }
            }
            return current.stats().ioBytes() - ioBytesBefore;
        }

        private void finish(Cleaning done) throws IOException {
            CleaningPlan plan = done.plan();
            CleaningStats stats = done.stats();
            stats.elapsedMs = clock.monotonicMs() - startedMs;
            last = stats;
            checkpoints.cleaned(plan.log(), plan.snapshot(), done.cleanedUpTo());
            TopicPartition partition = plan.log().topicPartition();
            log.info(
                    "Cleaned log {} (dirty section [{}, {})): {}",
                    partition,
                    plan.firstDirtyOffset(),
                    done.cleanedUpTo(),
                    stats);
            if (stats.keylessRecords() > 0) {
                log.warn(
                        "Found {} records without a key while compacting {}; compaction discards"
                                + " such records",
                        stats.keylessRecords(),
                        partition);
            }
            if (uncleanable.remove(partition) != null) {
                log.info("Log {} is no longer marked as uncleanable", partition);
            }
        }

        void abandon() {
            Cleaning unfinished = cleaning;
            cleaning = null;
            if (unfinished != null) {
                try {
                    unfinished.close();
                } catch (IOException e) {
                    log.warn(
                            "Failed to delete the temporary cleaner files of {}; they will be"
                                    + " deleted at the next startup: {}",
                            unfinished.plan().log().topicPartition(),
                            e.toString());
                } finally {
                    release(unfinished.plan());
                }
            }
        }
    }
}
