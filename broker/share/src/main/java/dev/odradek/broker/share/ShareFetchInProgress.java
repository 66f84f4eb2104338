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

/// One fetch of a member of a share group, from its first read to its records.
///
/// ```
///   start -> read what it has a turn for -> enough -> records are handed out -> answered
///              ^        | too little
///              |        v
///              +---- waits for a turn, and for a timer
/// ```
///
/// A read that would have to wait for a disk is done by a worker, and goes on here once it has it.
/// Partitions in a stalled log directory are left out, if the fetch has others.
@OwnedBy("the event loop of its connection, and a worker while that reads")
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

    // The first that was not looked at in this pass.
    private int next;
    private long foundRecords;
    private int foundBytes;
    private @Nullable ScheduledTask timer;
    // Partitions that could not be read from the beginning. They do not end the wait for the
    // others,
    // or their client would ask again at once, for ever.
    private int failedAtFirst;
    // Whether the wait for an open partition is over, and counted.
    private boolean isAdmitted;
    private boolean timeIsUp;
    private boolean readingElsewhere;
    // Read by workers too, to be spared in vain work.
    private volatile boolean answered;

    /// @param bytesMax of all records, apart from a first batch that is larger
    /// @param bytesMin fewer are worth a wait
    /// @param waitMsMax 0 for none
    record Limits(
            String groupId,
            String member,
            Wanted wanted,
            int bytesMax,
            int bytesMin,
            long waitMsMax) {}

    /// @param answer takes the reads with what came of them, on `loop`; none after [#giveUp]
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

    /// On the loop.
    void start() {
        read();
    }

    @Override
    public void onTurn(SharePartition from) {
        if (!loop.tryExecute(this::wake)) {
            // The connection has ended with its loop.
            from.leave(this);
        }
    }

    /// Nobody waits for the records any more. On the loop.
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
            // The turn came too late.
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

    /// Reads what is in memory, and leaves the first read that is not to a worker.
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

    /// Reads the partitions that were not read yet, until there is enough or one is not `allowed`.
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

    /// @return false when there are no workers any more, and everything was read here
    private boolean isLeftToWorker(Path directory) {
        readingElsewhere = true;
        if (coldReads.execute(directory, () -> readElsewhere(ColdReads.logDirectory(directory)))) {
            return true;
        }
        // The node stops.
        readingElsewhere = false;
        readOn(_ -> true);
        return false;
    }

    /// On a worker, which waits only for its own log directory.
    private void readElsewhere(Path logDirectory) {
        // After a bug, the fetch ends with the records that it has.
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
            // The connection has ended with its loop.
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
            // All that was read is archived: what comes after it may be worth more.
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

    /// Tells the group's meters what the last pass over the partitions has met with.
    private void measure() {
        ShareFetchMeters.OfGroup group = meters.groups().get(limits.groupId());
        if (group == null) {
            // The session has ended.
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
