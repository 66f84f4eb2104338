package dev.odradek.broker.share;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.disk.ColdReads;
import dev.odradek.base.disk.ResidentReads;
import dev.odradek.base.task.ScheduledTask;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.broker.dispatch.FetchAdmission;
import dev.odradek.broker.partition.DelayedRequestCounter;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.RemoteWait;
import dev.odradek.wire.ErrorCode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// One fetch of a share group member, from its first read to the acquisition of its records. Only
/// one fetch at a time may read a share-partition, so the fetch must first be granted a turn by its
/// [TurnQueue].
///
/// ```
///   start -> read the partitions that grant a turn -> enough -> acquire records -> completed
///              ^        | too little
///              |        v
///              +---- wait for a turn or the timeout
/// ```
///
/// A read that would block on disk I/O is handed to a worker thread, after which the fetch resumes
/// on its event loop. Partitions in a stalled log directory are skipped if the fetch also has
/// partitions in other directories. While records are downloaded from remote storage, the fetch
/// waits without the turn, and their arrival wakes it.
@OwnedBy("the event loop of its connection, or a worker thread during a read from disk")
final class ShareFetchInProgress implements ShareReader {
    private static final Path NO_DIRECTORY = Path.of("");

    private final Limits limits;
    private final List<SharePartitionRead> reads;
    private final ColdReads coldReads;
    private final DelayedRequestCounter waiting;
    private final ShareFetchMeters meters;
    private final long startNanos;
    private final TaskQueue loop;
    private final Consumer<List<SharePartitionRead>> callback;

    // The downloads from remote storage that the fetch is waiting for.
    private final List<RemoteWait> downloads = new ArrayList<>();
    private final Runnable onDownload;

    // The index of the next partition to read in this pass.
    private int next;
    private long foundRecords;
    private int foundBytes;
    private long availableBytes;
    private @Nullable ScheduledTask timer;
    // The number of partitions that had already failed when the wait began. Their errors do not
    // complete the fetch early, because the client would then retry in a tight loop.
    private int initialFailures;
    // Whether the metrics already include the time that this fetch waited for an open partition
    // (see ShareFetchMeters.PerGroupMeters).
    private boolean isAdmitted;
    private boolean timedOut;
    private boolean readingOnWorker;
    // Also read by worker threads, to skip unnecessary reads.
    private volatile boolean completed;

    /// @param bytesMax the maximum size of all records, except that the first batch may be larger
    /// @param bytesMin the size below which the fetch waits for more records
    /// @param waitMsMax the maximum wait, or 0 for none
    /// @param admission applies the member's quota
    record Limits(
            String groupId,
            String member,
            AcquireLimits acquireLimits,
            int bytesMax,
            int bytesMin,
            long waitMsMax,
            FetchAdmission admission) {}

    /// @param callback receives the completed reads on `loop`, or an empty list after [#cancel]
    ShareFetchInProgress(
            Limits limits,
            List<SharePartitionRead> reads,
            ColdReads coldReads,
            DelayedRequestCounter waiting,
            ShareFetchMeters meters,
            TaskQueue loop,
            Consumer<List<SharePartitionRead>> callback) {
        this.limits = limits;
        this.reads = reads;
        this.coldReads = coldReads;
        this.waiting = waiting;
        this.meters = meters;
        this.startNanos = meters.nanoTime();
        this.loop = loop;
        this.callback = callback;
        this.onDownload = () -> loop.tryExecute(this::wake);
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
    void cancel() {
        if (!completed) {
            completed = true;
            endWait();
            callback.accept(List.of());
            if (!readingOnWorker) {
                leave();
            }
        }
    }

    private void wake() {
        if (readingOnWorker) {
            return;
        }
        if (completed) {
            // The turn was granted after the fetch completed.
            leave();
        } else {
            read();
        }
    }

    private void onTimeout() {
        timedOut = true;
        meters.expiredFetches().mark(1);
        wake();
    }

    private void read() {
        unwatchDownloads();
        next = 0;
        foundRecords = 0;
        foundBytes = 0;
        availableBytes = 0;
        if (limits.admission().isDenied()) {
            completeWithoutRecords();
        } else {
            readResident();
        }
    }

    /// Acquires nothing, so that an exhausted quota does not use up the deliveries of records.
    private void completeWithoutRecords() {
        leave();
        complete();
    }

    /// Reads the data in the page cache, and hands the first read that needs the disk to a worker.
    private void readResident() {
        while (!ResidentReads.attempt(() -> readRemaining(_ -> true))) {
            SharePartitionRead cold = reads.get(next);
            if (coldReads.isStalled(directory(cold)) && !isInOneDirectory()) {
                cold.skip(this);
                next++;
            } else if (handOffToWorker(directory(cold))) {
                return;
            }
        }
        onRead();
    }

    /// Reads the remaining partitions, until there is enough data or a partition is not `allowed`.
    private void readRemaining(Predicate<SharePartitionRead> allowed) {
        while (next < reads.size()
                && foundRecords < limits.acquireLimits().recordsMax()
                && (foundBytes == 0 || foundBytes < limits.bytesMax())
                && allowed.test(reads.get(next))) {
            SharePartitionRead each = reads.get(next);
            each.read(
                    this, limits.acquireLimits(), limits.bytesMax() - foundBytes, foundBytes == 0);
            foundRecords += each.recordCount();
            foundBytes += each.sizeBytes();
            availableBytes += each.availableBytes();
            next++;
        }
    }

    /// @return false if the workers have shut down, in which case everything was read on this
    ///   thread
    private boolean handOffToWorker(Path directory) {
        readingOnWorker = true;
        if (coldReads.execute(directory, () -> readOnWorker(directory))) {
            return true;
        }
        // The node is shutting down.
        readingOnWorker = false;
        readRemaining(_ -> true);
        return false;
    }

    /// Runs on a worker thread, which blocks only on its own log directory.
    private void readOnWorker(Path directory) {
        // After an unexpected exception, the fetch completes with the records read so far.
        Runnable continuation = this::onRead;
        try {
            if (!completed) {
                readRemaining(each -> directory(each).equals(directory));
            }
            continuation = this::afterWorker;
        } finally {
            resumeOnLoop(continuation);
        }
    }

    private void resumeOnLoop(Runnable continuation) {
        boolean isAccepted =
                loop.tryExecute(() -> {
                    readingOnWorker = false;
                    continuation.run();
                });
        if (!isAccepted) {
            // The event loop has shut down, and the connection with it.
            leave();
        }
    }

    private void afterWorker() {
        if (completed) {
            leave();
        } else {
            readResident();
        }
    }

    private boolean isInOneDirectory() {
        return reads.stream().map(ShareFetchInProgress::directory).distinct().count() == 1;
    }

    private static Path directory(SharePartitionRead read) {
        Partition partition = read.partition();
        return partition == null ? NO_DIRECTORY : partition.log().io().path();
    }

    private void onRead() {
        if (completed) {
            leave();
        } else if (!canComplete()) {
            await();
        } else if (limits.admission().tryCharge(foundBytes)) {
            acquireAndComplete();
        } else {
            completeWithoutRecords();
        }
    }

    private boolean canComplete() {
        if (timedOut || limits.waitMsMax() == 0 || hasEnough()) {
            return true;
        }
        int failed = countFailed();
        return failed == reads.size() || (timer != null && failed > initialFailures);
    }

    /// Records that did not fit count toward the minimum size. Without one, an empty response is
    /// enough, but only if it shows that there were no records to acquire.
    private boolean hasEnough() {
        if (foundBytes > 0) {
            return availableBytes >= limits.bytesMin()
                    || foundRecords >= limits.acquireLimits().recordsMax();
        }
        return limits.bytesMin() <= 0
                && isAnyOpen()
                && reads.stream().noneMatch(SharePartitionRead::isPending);
    }

    private boolean isAnyOpen() {
        return reads.stream().anyMatch(SharePartitionRead::isOpen);
    }

    private int countFailed() {
        int failed = 0;
        for (SharePartitionRead each : reads) {
            failed += each.hasFailed() ? 1 : 0;
        }
        return failed;
    }

    private void acquireAndComplete() {
        int left = limits.acquireLimits().recordsMax();
        boolean acquiredNothing = foundBytes > 0;
        int unusedBytes = foundBytes;
        for (SharePartitionRead each : reads) {
            each.acquire(
                    this,
                    limits.member(),
                    new AcquireLimits(
                            left,
                            limits.acquireLimits().batchSize(),
                            limits.acquireLimits().isRecordLimit()));
            left -= each.acquiredCount();
            unusedBytes -= each.acquiredBytes();
            acquiredNothing &= each.acquiredCount() == 0 && each.error() == ErrorCode.NONE;
        }
        limits.admission().refund(unusedBytes);
        if (acquiredNothing && !timedOut && limits.waitMsMax() > 0) {
            // All records that were read are archived, so none was acquired. Keep waiting, because
            // later records may be deliverable.
            await();
            return;
        }
        complete();
    }

    private void complete() {
        completed = true;
        recordMetrics();
        boolean hasWaited = timer != null;
        endWait();
        callback.accept(reads);
        if (hasWaited) {
            leave();
        }
    }

    /// Records the outcome of the last pass over the partitions in the group's meters.
    private void recordMetrics() {
        ShareFetchMeters.PerGroupMeters group = meters.groups().get(limits.groupId());
        if (group == null) {
            // The session has been closed.
            return;
        }
        int open = 0;
        for (SharePartitionRead each : reads) {
            open += each.isOpen() ? 1 : 0;
        }
        if (!isAdmitted && (open > 0 || completed)) {
            isAdmitted = true;
            group.waits().recordMicrosSince(startNanos);
        }
        if (completed) {
            group.openPercent().record(100L * open / reads.size());
        }
    }

    private void await() {
        if (!isAdmitted) {
            recordMetrics();
        }
        if (timer == null) {
            initialFailures = countFailed();
            timer = loop.schedule(limits.waitMsMax(), this::onTimeout);
            waiting.begin(reads.size());
        }
        boolean acceptsEmpty = limits.bytesMin() <= 0 && foundBytes == 0;
        boolean needsAnyOpen = acceptsEmpty && !isAnyOpen();
        for (SharePartitionRead each : reads) {
            each.await(this, needsAnyOpen || (acceptsEmpty && each.isPending()));
            RemoteWait arrival = each.takeArrival();
            if (arrival != null) {
                downloads.add(arrival);
                arrival.watch(onDownload);
            }
        }
    }

    private void unwatchDownloads() {
        while (!downloads.isEmpty()) {
            downloads.removeLast().unwatch(onDownload);
        }
    }

    private void endWait() {
        unwatchDownloads();
        if (timer != null) {
            timer.cancel();
            waiting.end(reads.size());
        }
    }

    private void leave() {
        reads.forEach(each -> each.leave(this));
    }
}
