package dev.odradek.base.disk;

import dev.odradek.base.logging.RateLimitedLog;
import dev.odradek.base.task.BlockingCall;
import dev.odradek.base.task.TaskExecutor;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.time.Clock;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.LoggerFactory;

/// Runs the writes that event loops make to one log directory, without delaying the loops' other
/// work.
///
/// While the directory is fast, a write runs on the event loop's own thread
/// ([TaskQueue#runDetached]) and costs no thread switch. While the directory is slow ([WritePace]),
/// writes are queued for its worker threads.
///
/// The queue is limited in bytes, so that a stalled directory cannot use up the request memory that
/// other directories need. Writes above the limit wait as long as the queue makes progress. They
/// are rejected when the queue exceeds [DiskThresholds#NO_PROGRESS_MS] or
/// [DiskThresholds#BACKLOG_MS].
///
/// Writes are not ordered, so a caller must submit its next write to a log only after the previous
/// one has completed. Thread-safe and lock-free, because all event loops use the queue
/// concurrently.
public final class WriteLane {
    private static final RateLimitedLog failures =
            RateLimitedLog.forFailures(LoggerFactory.getLogger(WriteLane.class));

    private final Clock clock;
    private final TaskExecutor workers;
    private final long queuedBytesMax;
    private final WritePace pace;

    // The fast path does not touch the following fields.
    private final Queue<Submission> queued = new ConcurrentLinkedQueue<>();
    private final AtomicLong queuedBytes = new AtomicLong();
    private volatile long lastProgressMs;

    /// A write to the directory. It ends with either [#complete] or [#reject]. None of the methods
    /// throws.
    public interface Write {
        /// Returns the memory that the write holds while it is queued.
        int sizeBytes();

        /// Whether the write is CPU-intensive and must always run on a worker.
        default boolean isCostly() {
            return false;
        }

        /// Performs the write. This method must not touch the event loop's state, and may block on
        /// the disk and on a log's write lock.
        void run();

        /// Returns how long [#run] computed before it turned to the disk. That time says nothing
        /// about the directory. Called right after it, on the same thread.
        default long computedNanos() {
            return 0;
        }

        /// Reports how long [#run] took. Called right after it, on the same thread.
        default void recordDuration(long nanos) {}

        /// Reports that the write is waiting for a worker or for the disk. Called on the loop, at
        /// most once, before the write ends.
        default void delayed() {}

        /// Called on the loop after [#run] has returned.
        void complete();

        /// Reports that the write will not run, because the directory's write queue is full or no
        /// worker is available. Called on the event loop.
        void reject();
    }

    /// @param workers the workers dedicated to this directory
    /// @param queuedBytesMax the queue size up to which writes wait for the workers indefinitely;
    ///   writes above it are rejected if the queue stalls
    public WriteLane(Clock clock, TaskExecutor workers, long queuedBytesMax) {
        this.clock = clock;
        this.workers = workers;
        this.queuedBytesMax = queuedBytesMax;
        this.pace = new WritePace(clock);
    }

    /// Starts `write`, which may complete before this method returns. Must be called on `loop`.
    public void submit(TaskQueue loop, Write write) {
        var submission = new Submission(loop, write);
        if (submission.isCostly || pace.isSlow()) {
            submission.enqueue();
        } else {
            loop.runDetached(submission);
        }
    }

    /// Whether writes currently run on the workers.
    public boolean isSlow() {
        return pace.isSlow();
    }

    /// The bytes of the writes that wait for a worker.
    public long queuedBytes() {
        return queuedBytes.get();
    }

    private enum Admission {
        ADMITTED,
        ABOVE_LIMIT,
        REJECTED
    }

    private Admission admit(Submission submission) {
        long nowMs = clock.monotonicMs();
        boolean isFirst = queued.isEmpty();
        boolean fits = queuedBytes.addAndGet(submission.sizeBytes) <= queuedBytesMax || isFirst;
        if (!fits && isOverloaded()) {
            queuedBytes.addAndGet(-submission.sizeBytes);
            return Admission.REJECTED;
        }
        if (isFirst) {
            lastProgressMs = nowMs;
        }
        submission.queuedAtMs = nowMs;
        submission.isQueued = true;
        queued.add(submission);
        return fits ? Admission.ADMITTED : Admission.ABOVE_LIMIT;
    }

    private boolean isOverloaded() {
        long nowMs = clock.monotonicMs();
        Submission first = queued.peek();
        return first != null
                && (nowMs - lastProgressMs >= DiskThresholds.NO_PROGRESS_MS
                        || nowMs - first.queuedAtMs >= DiskThresholds.BACKLOG_MS);
    }

    /// @return false if a worker has already taken the write
    private boolean withdraw(Submission submission) {
        boolean wasQueued = submission.isQueued && queued.remove(submission);
        if (wasQueued) {
            onDequeued(submission);
        }
        return wasQueued;
    }

    private void onDequeued(Submission submission) {
        submission.isQueued = false;
        queuedBytes.addAndGet(-submission.sizeBytes);
    }

    /// The task that workers run. It references no particular write, so the workers' queue does not
    /// retain a withdrawn write.
    private void runFirst() {
        Submission first = queued.poll();
        if (first != null) {
            onDequeued(first);
            lastProgressMs = clock.monotonicMs();
            first.runOnWorker();
        }
    }

    private final class Submission implements BlockingCall {
        private final TaskQueue loop;
        private final Write write;
        private final int sizeBytes;
        private final boolean isCostly;
        private long queuedAtMs;
        private volatile boolean isQueued;
        private boolean hasRun;
        private boolean wasLate;
        private boolean isOverdue;
        private boolean isDelayed;
        private boolean hasEnded;

        Submission(TaskQueue loop, Write write) {
            this.loop = loop;
            this.write = write;
            this.sizeBytes = write.sizeBytes();
            this.isCostly = write.isCostly();
        }

        @Override
        public void run() {
            // An earlier write in the same event loop iteration may have found that the directory
            // is slow.
            if (!pace.isSlow()) {
                runTimed();
                hasRun = true;
            }
        }

        @Override
        public void overdue() {
            isOverdue = true;
            pace.blocked();
            onLoop(this::notifyDelayed);
        }

        @Override
        public void complete() {
            if (isOverdue) {
                pace.unblocked(wasLate);
            }
            if (hasRun) {
                hasEnded = true;
                write.complete();
            } else {
                enqueue();
            }
        }

        private void notifyDelayed() {
            if (!isDelayed && !hasEnded) {
                isDelayed = true;
                write.delayed();
            }
        }

        void enqueue() {
            Admission admission = admit(this);
            if (admission == Admission.REJECTED) {
                reject();
                return;
            }
            notifyDelayed();
            if (admission == Admission.ABOVE_LIMIT) {
                loop.schedule(DiskThresholds.NO_PROGRESS_MS, this::recheckOverload);
            }
            try {
                if (!workers.tryExecute(WriteLane.this::runFirst)) {
                    rejectIfQueued();
                }
            } catch (OutOfMemoryError e) {
                // No worker task was submitted for this write. If it stayed queued, it would
                // consume the next write's task, and every later write would lag by one.
                failures.error(
                        "Failed to start a thread for a write to a log directory. Raise the limit"
                                + " on processes (ulimit -u)",
                        e);
                rejectIfQueued();
            }
        }

        private void recheckOverload() {
            if (isOverloaded()) {
                rejectIfQueued();
            } else if (isQueued) {
                loop.schedule(DiskThresholds.NO_PROGRESS_MS, this::recheckOverload);
            }
        }

        private void rejectIfQueued() {
            if (withdraw(this)) {
                reject();
            }
        }

        private void reject() {
            hasEnded = true;
            write.reject();
        }

        void runOnWorker() {
            runTimed();
            onLoop(write::complete);
        }

        private void runTimed() {
            long startNanos = clock.nanoTime();
            write.run();
            long nanos = clock.nanoTime() - startNanos;
            write.recordDuration(nanos);
            if (!isCostly) {
                wasLate =
                        pace.recordWrite(
                                sizeBytes, startNanos + write.computedNanos(), startNanos + nanos);
            }
        }

        private void onLoop(Runnable task) {
            loop.tryExecute(task);
        }
    }
}
