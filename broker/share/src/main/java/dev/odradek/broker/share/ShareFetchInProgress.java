package dev.odradek.broker.share;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.disk.ColdReads;
import dev.odradek.base.disk.ResidentReads;
import dev.odradek.base.task.ScheduledTask;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.WaitingRequests;
import dev.odradek.wire.ErrorCode;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// One fetch of a share group member, from its first read to the acquisition of its records.
///
/// ```
///   start -> read the partitions that grant a turn -> enough -> acquire records -> completed
///              ^        | too little
///              |        v
///              +---- wait for a turn or the timeout
/// ```
///
/// A read that would block on disk I/O is handed to a worker thread, after which the fetch resumes
/// on its event loop. Partitions in a stalled log directory are skipped if the fetch has other
/// partitions.
@OwnedBy("the event loop of its connection, or a worker thread during a read from disk")
final class ShareFetchInProgress implements ShareReader {
    private static final Path NOWHERE = Path.of("");

    private final Limits limits;
    private final List<SharedRead> reads;
    private final ColdReads coldReads;
    private final WaitingRequests waiting;
    private final ShareFetchMeters meters;
    private final long beganNanos;
    private final TaskQueue loop;
    private final Consumer<List<SharedRead>> answer;

    // The index of the next partition to read in this pass.
    private int next;
    private long foundRecords;
    private int foundBytes;
    private @Nullable ScheduledTask timer;
    // The number of partitions that had already failed when the wait began. They do not end the
    // wait for the others, or the client would retry in a tight loop.
    private int failedAtFirst;
    // Whether the wait for an open partition has ended and been recorded.
    private boolean isAdmitted;
    private boolean timeIsUp;
    private boolean readingElsewhere;
    // Also read by worker threads, to skip unnecessary reads.
    private volatile boolean answered;

    /// @param bytesMax the maximum size of all records, except that the first batch may be larger
    /// @param bytesMin the size below which the fetch waits for more records
    /// @param waitMsMax the maximum wait, or 0 for none
    record Limits(
            String groupId,
            String member,
            Wanted wanted,
            int bytesMax,
            int bytesMin,
            long waitMsMax) {}

    /// @param answer receives the completed reads on `loop`, or an empty list after [#giveUp]
    ShareFetchInProgress(
            Limits limits,
            List<SharedRead> reads,
            ColdReads coldReads,
            WaitingRequests waiting,
            ShareFetchMeters meters,
            TaskQueue loop,
            Consumer<List<SharedRead>> answer) {
        this.limits = limits;
        this.reads = reads;
        this.coldReads = coldReads;
        this.waiting = waiting;
        this.meters = meters;
        this.beganNanos = meters.nanoTime();
        this.loop = loop;
        this.answer = answer;
    }

    /// Starts the fetch. Must be called on the event loop.
    void start() {
        read();
    }

    @Override
    public void onTurn(SharePartition from) {
        if (!loop.tryExecute(this::wake)) {
            // The event loop has shut down, and the connection with it.
            from.leave(this);
        }
    }

    /// Cancels the fetch because the response is no longer needed. Must be called on the event
    /// loop.
    void giveUp() {
        if (!answered) {
            answered = true;
            endWait();
            answer.accept(List.of());
            if (!readingElsewhere) {
                leave();
            }
        }
    }

    private void wake() {
        if (readingElsewhere) {
            return;
        }
        if (answered) {
            // The turn was granted after the fetch completed.
            leave();
        } else {
            read();
        }
    }

    private void onTimeout() {
        timeIsUp = true;
        meters.expiredFetches().mark(1);
        wake();
    }

    private void read() {
        next = 0;
        foundRecords = 0;
        foundBytes = 0;
        readHere();
    }

    /// Reads the data in the page cache, and hands the first read that needs the disk to a worker.
    private void readHere() {
        while (!ResidentReads.attempt(() -> readOn(_ -> true))) {
            SharedRead cold = reads.get(next);
            if (coldReads.isStalled(directory(cold)) && !isInOneDirectory()) {
                cold.skip(this);
                next++;
            } else if (isLeftToWorker(directory(cold))) {
                return;
            }
        }
        onRead();
    }

    /// Reads the remaining partitions, until there is enough data or a partition is not `allowed`.
    private void readOn(Predicate<SharedRead> allowed) {
        while (next < reads.size()
                && foundRecords < limits.wanted().recordsMax()
                && (foundBytes == 0 || foundBytes < limits.bytesMax())
                && allowed.test(reads.get(next))) {
            SharedRead each = reads.get(next);
            each.read(this, limits.wanted(), limits.bytesMax() - foundBytes, foundBytes == 0);
            foundRecords += each.recordCount();
            foundBytes += each.sizeBytes();
            next++;
        }
    }

    /// @return false if the workers have shut down, in which case everything was read on this
    ///   thread
    private boolean isLeftToWorker(Path directory) {
        readingElsewhere = true;
        if (coldReads.execute(directory, () -> readElsewhere(ColdReads.logDirectory(directory)))) {
            return true;
        }
        // The node is shutting down.
        readingElsewhere = false;
        readOn(_ -> true);
        return false;
    }

    /// Runs on a worker thread, which blocks only on its own log directory.
    private void readElsewhere(Path logDirectory) {
        // After an unexpected exception, the fetch completes with the records read so far.
        Runnable then = this::onRead;
        try {
            if (!answered) {
                readOn(each -> logDirectory(each).equals(logDirectory));
            }
            then = this::afterWorker;
        } finally {
            comeBack(then);
        }
    }

    private void comeBack(Runnable then) {
        boolean isAccepted =
                loop.tryExecute(() -> {
                    readingElsewhere = false;
                    then.run();
                });
        if (!isAccepted) {
            // The event loop has shut down, and the connection with it.
            leave();
        }
    }

    private void afterWorker() {
        if (answered) {
            leave();
        } else {
            readHere();
        }
    }

    private boolean isInOneDirectory() {
        return reads.stream().map(ShareFetchInProgress::logDirectory).distinct().count() == 1;
    }

    private static Path directory(SharedRead read) {
        Partition partition = read.partition();
        return partition == null ? NOWHERE : partition.log().directory();
    }

    private static Path logDirectory(SharedRead read) {
        return ColdReads.logDirectory(directory(read));
    }

    private void onRead() {
        if (answered) {
            leave();
        } else if (isDue()) {
            handOut();
        } else {
            await();
        }
    }

    private boolean isDue() {
        if (timeIsUp || limits.waitMsMax() == 0 || foundBytes >= limits.bytesMin()) {
            return true;
        }
        int failed = countFailed();
        return failed == reads.size() || (timer != null && failed > failedAtFirst);
    }

    private int countFailed() {
        int failed = 0;
        for (SharedRead each : reads) {
            failed += each.hasFailed() ? 1 : 0;
        }
        return failed;
    }

    private void handOut() {
        int left = limits.wanted().recordsMax();
        boolean hasNothing = foundBytes > 0;
        for (SharedRead each : reads) {
            each.acquire(
                    this,
                    limits.member(),
                    new Wanted(left, limits.wanted().batchSize(), limits.wanted().isRecordLimit()));
            left -= each.acquiredCount();
            hasNothing &= each.acquiredCount() == 0 && each.error() == ErrorCode.NONE;
        }
        if (hasNothing && !timeIsUp && limits.waitMsMax() > 0) {
            // Everything that was read is archived. Later records may still be deliverable.
            await();
            return;
        }
        answered = true;
        measure();
        boolean hasWaited = timer != null;
        endWait();
        answer.accept(reads);
        if (hasWaited) {
            leave();
        }
    }

    /// Records the outcome of the last pass over the partitions in the group's meters.
    private void measure() {
        ShareFetchMeters.OfGroup group = meters.groups().get(limits.groupId());
        if (group == null) {
            // The session has been closed.
            return;
        }
        int open = 0;
        for (SharedRead each : reads) {
            open += each.isOpen() ? 1 : 0;
        }
        if (!isAdmitted && (open > 0 || answered)) {
            isAdmitted = true;
            group.waits().recordMicrosSince(beganNanos);
        }
        if (answered) {
            group.openPercent().record(100L * open / reads.size());
        }
    }

    private void await() {
        if (!isAdmitted) {
            measure();
        }
        if (timer == null) {
            failedAtFirst = countFailed();
            timer = loop.schedule(limits.waitMsMax(), this::onTimeout);
            waiting.begin(reads.size());
        }
        reads.forEach(each -> each.await(this));
    }

    private void endWait() {
        if (timer != null) {
            timer.cancel();
            waiting.end(reads.size());
        }
    }

    private void leave() {
        reads.forEach(each -> each.leave(this));
    }
}
