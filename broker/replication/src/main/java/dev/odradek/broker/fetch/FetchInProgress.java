package dev.odradek.broker.fetch;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.disk.ColdReads;
import dev.odradek.base.disk.DiskThresholds;
import dev.odradek.base.disk.ResidentReads;
import dev.odradek.base.task.ScheduledTask;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.broker.dispatch.FetchAuthorization;
import dev.odradek.broker.fetch.FetchContext.PartitionRead;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.PartitionListener;
import dev.odradek.broker.partition.RemoteRead;
import dev.odradek.log.LogOffsets;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.ReadBound;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.FetchResponse;
import dev.odradek.wire.message.FetchResponse.PartitionData;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// One fetch, from its first read to its response.
///
/// ```
///   start -> read -> enough data, or nothing to wait for -> completed
///              ^        | too little data
///              |        v
///              +---- parked: watches its partitions and a timer -> timeout: final read, completed
///            progress
/// ```
///
/// A read that would block on a disk runs on a worker, and the fetch then resumes on its event
/// loop. The same applies to a blocking authorizer call, and to a custom replica selector. If a
/// disk is too slow and the fetch has partitions in other log directories, it continues without the
/// slow directory.
///
/// A partition whose records are in remote storage starts a download, whose arrival wakes the
/// fetch. A fetch that has enough other records does not wait for it; a later fetch gets those
/// records.
///
/// In a [FetchPipeline], the first read waits for the earlier requests of the session.
///
/// Appending threads only count the bytes that become readable. Once enough have, the fetch is
/// woken up on its event loop, once. The count may be too high, in which case the fetch reads and
/// parks again, but it is never too low: see [PartitionListener#onProgress].
@OwnedBy("the event loop of its connection; missingBytes is shared")
final class FetchInProgress implements PartitionListener {
    private final FetchContext context;
    private final FetchParams params;
    private final PartitionReader reader;
    private final ColdReads coldReads;
    private final FetchMeters meters;
    private final TaskQueue loop;
    private final Consumer<FetchResponse> onResponse;

    /// The number of bytes still needed to reach the fetch's minimum. The fetch wakes up when this
    /// reaches 0 or less. It is a long so that repeated decrements cannot wrap around.
    private final AtomicLong missingBytes = new AtomicLong();

    private List<Partition> watched = List.of();
    // Partitions that were already unknown when the fetch arrived. Their errors do not complete the
    // fetch early, because the client would then retry in a tight loop. A partition that is deleted
    // while the fetch waits does complete it.
    private Set<SessionPartition> initiallyUnknown = Set.of();
    private long changesSeen;
    private @Nullable ScheduledTask timer;
    private int initialWatchCount;
    private boolean isExpired;
    // Whether a read is in progress on another thread, in which case no second read may start.
    private boolean isReadOffloaded;
    private boolean completed;
    private @Nullable ColdPass coldPass;
    private @Nullable ScheduledTask diskTimer;
    private @Nullable ScheduledTask paceTimer;
    private @Nullable RemoteWaits remoteWaits;
    // Null unless the session is pipelined.
    private FetchPipeline.@Nullable QueuedRequest queued;
    // The time for which the pipeline allowed no records when the last read began.
    private long holdMs;
    // Log directories in which a read of this fetch has taken longer than FETCH_WAIT_MS. Also read
    // by worker threads.
    private volatile Set<Path> overdue = Set.of();

    FetchInProgress(
            FetchContext context,
            FetchParams params,
            PartitionReader reader,
            ColdReads coldReads,
            FetchMeters meters,
            TaskQueue loop,
            Consumer<FetchResponse> onResponse) {
        this.context = context;
        this.params = params;
        this.reader = reader;
        this.coldReads = coldReads;
        this.meters = meters;
        this.loop = loop;
        this.onResponse = onResponse;
    }

    /// @return whether the fetch has already completed
    boolean start() {
        if (context.pipeline() instanceof FetchPipeline pipeline) {
            queued = pipeline.enqueue(this::wakeSoon);
        }
        if (!params.mayWait() && !params.fetcher().isFollower()) {
            // Another thread may have committed a record, and not yet have notified the session.
            context.checkAllPartitions();
        }
        if (awaitsEarlierRequest()) {
            startTimer(List.of());
            acknowledge(context.unreadPositions());
        } else {
            read();
        }
        return completed;
    }

    private boolean awaitsEarlierRequest() {
        return queued != null && !queued.isFirst();
    }

    /// Reports the follower's positions to the partitions, in a pass without records. The first
    /// request does that too, but may be waiting for a disk.
    private void acknowledge(List<SessionPartition> updated) {
        if (updated.isEmpty()) {
            return;
        }
        try {
            ResidentReads.attempt(
                    new PartitionReads(updated, true, true, params, reader, this::isSlow));
        } catch (FetchAuthorization.AuthorizationPendingException _) {
            // The first request calls the authorizer.
        }
    }

    @Override
    public void onProgress(int sizeBytes) {
        long before = missingBytes.getAndAdd(-(long) sizeBytes);
        if (before > 0 && before <= sizeBytes) {
            wakeSoon();
        }
    }

    @Override
    public void onChange() {
        onProgress(UNKNOWN_BYTES);
    }

    /// Completes the fetch with an empty response, because its result is no longer needed. Called
    /// on the event loop.
    void cancel() {
        if (!completed) {
            ColdPass pass = coldPass;
            if (pass != null) {
                takeBack(pass).release();
            }
            if (context.pipeline() instanceof FetchPipeline pipeline) {
                // The follower starts a new session once all its requests have completed.
                pipeline.close();
            }
            unwatch();
            finish(new FetchResponse());
        }
    }

    /// Reads data that is in memory on the event loop, and leaves the rest to a worker.
    private void read() {
        changesSeen = context.changes();
        List<SessionPartition> wanted = context.partitions(params.bound());
        boolean omitsPartitions = wanted.size() < context.size();
        holdMs = queued == null ? 0 : queued.holdMs();
        read(new PartitionReads(wanted, omitsPartitions, holdMs > 0, params, reader, this::isSlow));
    }

    private boolean isSlow(PartitionLog log) {
        return !coldReads.isIdle()
                && (overdue.contains(log.io().path()) || coldReads.isStalled(log.io().path()));
    }

    private void read(PartitionReads reads) {
        boolean isDone;
        try {
            isDone = ResidentReads.attempt(reads) || !offloadToWorker(reads);
        } catch (FetchAuthorization.AuthorizationPendingException _) {
            authorize(reads);
            return;
        }
        if (isDone) {
            onRead(reads);
        }
    }

    /// Hands the pass to a worker.
    ///
    /// @return false if the workers have shut down and everything was read on this thread
    private boolean offloadToWorker(PartitionReads reads) {
        var pass = new ColdPass(reads, coldReads, this::returnToLoop);
        if (!pass.start()) {
            // The node is shutting down.
            reads.run();
            return false;
        }
        isReadOffloaded = true;
        coldPass = pass;
        diskTimer = loop.schedule(DiskThresholds.FETCH_WAIT_MS, () -> onDiskTimeout(pass));
        return true;
    }

    private void onDiskTimeout(ColdPass pass) {
        if (pass.equals(coldPass) && pass.reads().mayDelayOthers()) {
            PartitionReads reads = takeBack(pass);
            setOverdue(pass.logDirectory(), true);
            read(reads);
        }
    }

    private void setOverdue(Path logDirectory, boolean isOverdue) {
        var changed = new HashSet<>(overdue);
        if (isOverdue) {
            changed.add(logDirectory);
        } else {
            changed.remove(logDirectory);
        }
        overdue = changed;
    }

    private PartitionReads takeBack(ColdPass pass) {
        pass.takeBack();
        coldPass = null;
        isReadOffloaded = false;
        if (diskTimer != null) {
            diskTimer.cancel();
        }
        return pass.reads();
    }

    /// Called on a worker.
    private void returnToLoop(ColdPass pass, boolean hasFailed) {
        if (!loop.tryExecute(() -> onColdPassEnd(pass, hasFailed))) {
            // The event loop has shut down, which closed the connection.
            pass.releaseUnlessTakenBack();
        }
    }

    private void onColdPassEnd(ColdPass pass, boolean hasFailed) {
        if (!pass.equals(coldPass)) {
            // The directory is responsive again, and may have records for a parked fetch.
            setOverdue(pass.logDirectory(), false);
            wake();
        } else if (hasFailed) {
            // The pass failed with an internal error. The client still gets a response.
            cancel();
        } else {
            read(takeBack(pass));
        }
    }

    /// Authorizes the remaining partitions asynchronously, then resumes the pass.
    private void authorize(PartitionReads reads) {
        isReadOffloaded = true;
        params.authorization()
                .authorizeAsync(
                        reads.remaining(),
                        params.fetcher().isFollower(),
                        () -> returnToLoop(reads));
    }

    private void resume(PartitionReads reads) {
        if (completed) {
            reads.release();
        } else {
            read(reads);
        }
    }

    private void returnToLoop(PartitionReads reads) {
        boolean isAccepted =
                loop.tryExecute(() -> {
                    isReadOffloaded = false;
                    resume(reads);
                });
        if (!isAccepted) {
            // The event loop has shut down, which closed the connection.
            reads.release();
        }
    }

    private void onRead(PartitionReads reads) {
        ReplicaSelection selection = params.selection();
        if (completed) {
            reads.release();
        } else if (selection != null && selection.hasPending()) {
            reads.release();
            isReadOffloaded = true;
            selection.resolve(() -> {
                isReadOffloaded = false;
                wake();
            });
        } else if (holdMs > 0 && !isOverTime() && !context.isSuperseded()) {
            hold(reads.reads());
        } else if (reads.isDenied()
                || (reads.isRemote()
                        ? canCompleteRemote(reads)
                        : isOverTime() || canComplete(reads))) {
            respond(reads);
        } else {
            park(reads.reads(), reads.missingBytes());
            if (reads.isRemote()) {
                awaitRemote(RemoteWaits.of(reads.reads()));
            }
        }
    }

    private void respond(PartitionReads reads) {
        if (!params.admission().tryCharge(reads.bytes())) {
            // Other fetches have used up the quota during this pass. The next one reads no records.
            reads.release();
            read();
            return;
        }
        FetchResponse response =
                context.restrictedBy(this::mayReplicate)
                        .buildResponse(reads.reads(), params.bound());
        if (response.errorCode() == 0) {
            context.countFetch();
            if (params.admission().countsAsTraffic()) {
                meters.onResponse(reads.reads(), params.fetcher());
            }
        }
        if (queued != null && response.sessionId() != 0) {
            queued.onResponse(reads.bytes()).addTo(response);
        }
        finish(response);
    }

    /// Reading a partition has obtained the decision. A fetch without partitions does not wait for
    /// it, because the follower's next fetch can create the session.
    private boolean mayReplicate() {
        try {
            return params.authorization().replicationError() == ErrorCode.NONE;
        } catch (FetchAuthorization.AuthorizationPendingException _) {
            return false;
        }
    }

    private boolean isOverTime() {
        return params.waitMsMax() == 0 || isExpired;
    }

    private void awaitRemote(List<RemoteRead.Waiting> waiting) {
        if (remoteWaits == null) {
            remoteWaits = new RemoteWaits(waiting, meters, loop, this::onChange, this::wake);
        }
        remoteWaits.watch(waiting);
    }

    private void park(List<PartitionRead> reads, long missing) {
        missingBytes.set(Math.max(1, missing));
        if (!context.watch(this, reads, params.bound())) {
            watched = sources(reads);
            watched.forEach(source -> source.watch(this, params.bound()));
        }
        startTimer(reads);
        awaitPace(reads);
        reads.forEach(PartitionRead::release);
        if (context.changes() != changesSeen || changedSinceRead(reads)) {
            wakeSoon();
        }
    }

    /// Parks the fetch until its hold ends, or a request brings acknowledgements. Appends do not
    /// wake it.
    private void hold(List<PartitionRead> reads) {
        missingBytes.set(Integer.MAX_VALUE);
        context.watch(this, reads, params.bound());
        startTimer(reads);
        if (holdMs != FetchPipeline.UNTIL_GRANTED) {
            paceTimer = loop.schedule(holdMs, this::wake);
        }
        if (context.changes() != changesSeen) {
            wakeSoon();
        }
    }

    private void startTimer(List<PartitionRead> reads) {
        if (timer == null && params.waitMsMax() > 0) {
            initiallyUnknown = unknown(reads);
            timer = loop.schedule(params.waitMsMax(), this::onTimeout);
            initialWatchCount = awaitsEarlierRequest() ? 0 : context.size();
            meters.waiting().begin(initialWatchCount);
        }
    }

    /// Reads again when the pace allows it, if records were withheld from a paced replica.
    private void awaitPace(List<PartitionRead> reads) {
        for (PartitionRead read : reads) {
            if (read.paceMs() > 0) {
                paceTimer = loop.schedule(read.paceMs(), this::wake);
                return;
            }
        }
    }

    private static Set<SessionPartition> unknown(List<PartitionRead> reads) {
        Set<SessionPartition> unknown = Set.of();
        for (PartitionRead read : reads) {
            if (read.isUnknown()) {
                unknown = unknown.isEmpty() ? new HashSet<>() : unknown;
                unknown.add(read.partition());
            }
        }
        return unknown;
    }

    /// Returns the hosted partitions, which are the only ones that can be watched.
    private static List<Partition> sources(List<PartitionRead> reads) {
        return reads.stream().flatMap(read -> Stream.ofNullable(read.source())).toList();
    }

    /// Detects changes between the read and the start of the watch, for which there was no
    /// notification.
    private boolean changedSinceRead(List<PartitionRead> reads) {
        for (PartitionRead read : reads) {
            Partition source = read.source();
            if (source != null && changedSinceRead(read, source)) {
                return true;
            }
        }
        return false;
    }

    private boolean changedSinceRead(PartitionRead read, Partition source) {
        LogOffsets now = source.log().offsets();
        boolean hasMore =
                params.bound() == ReadBound.LOG_END
                        ? now.logEndOffset() > read.logEndOffset()
                        : now.highWatermark() > read.data().highWatermark()
                                || now.lastStableOffset() > read.data().lastStableOffset();
        return hasMore
                || source.checkReplica(
                                read.partition().position().currentLeaderEpoch(),
                                params.fetcher().anyReplica())
                        != ErrorCode.NONE;
    }

    private void onTimeout() {
        isExpired = true;
        meters.onExpired(params.fetcher());
        wake();
    }

    /// Called on any thread. A full event loop still takes the task, because the fetch would
    /// otherwise sleep through its data. A stopped one has closed the connection.
    private void wakeSoon() {
        loop.tryExecute(this::wake);
    }

    private void wake() {
        if (!completed && !isReadOffloaded && !awaitsEarlierRequest()) {
            unwatch();
            read();
        }
    }

    private void unwatch() {
        context.unwatch(this);
        watched.forEach(partition -> partition.unwatch(this));
        watched = List.of();
        if (paceTimer != null) {
            paceTimer.cancel();
            paceTimer = null;
        }
        if (remoteWaits != null) {
            remoteWaits.unwatch();
        }
    }

    private boolean canComplete(PartitionReads reads) {
        return context.isSuperseded() || reads.missingBytes() <= 0 || hasUrgentResult(reads);
    }

    /// A fetch without records waits for remote storage even beyond the client's maximum wait, as
    /// in Kafka. One with remote records completes once no download is pending, because appends
    /// would not add to them.
    private boolean canCompleteRemote(PartitionReads reads) {
        if (RemoteWaits.of(reads.reads()).isEmpty()
                || (remoteWaits != null && remoteWaits.isExpired())) {
            return true;
        }
        return reads.bytes() > 0
                ? isOverTime() || canComplete(reads)
                : context.isSuperseded() || hasUrgentResult(reads);
    }

    /// Whether the fetcher must act on an error or another result without records, or has paced
    /// records, which are already counted and would not grow by waiting.
    private boolean hasUrgentResult(PartitionReads reads) {
        int unknown = 0;
        for (PartitionRead read : reads.reads()) {
            PartitionData data = read.data();
            if (canWaitDespiteError(read)) {
                unknown++;
            } else if ((data.errorCode() != 0 && read.remote() == null)
                    || data.divergingEpoch().epoch() >= 0
                    || data.preferredReadReplica() >= 0
                    || read.paceMs() == 0
                    || followerMustAdvanceLogStart(read)) {
                return true;
            }
        }
        return unknown == reads.reads().size() && unknown == context.size();
    }

    /// Whether the fetch may keep waiting despite the partition's error. Never true for a follower,
    /// because it retries the partition itself and a producer may be waiting for it to replicate
    /// that partition.
    private boolean canWaitDespiteError(PartitionRead read) {
        return read.isUnknown()
                && !params.fetcher().isFollower()
                && (timer == null || initiallyUnknown.contains(read.partition()));
    }

    /// Whether the follower's log start offset is behind the leader's. A DeleteRecords request may
    /// be waiting for it to catch up.
    private boolean followerMustAdvanceLogStart(PartitionRead read) {
        long start = read.partition().position().fetcherLogStartOffset();
        return params.fetcher().isFollower() && start >= 0 && read.data().logStartOffset() > start;
    }

    private void finish(FetchResponse response) {
        completed = true;
        if (timer != null) {
            timer.cancel();
            meters.waiting().end(initialWatchCount);
        }
        if (remoteWaits != null) {
            remoteWaits.end();
        }
        if (queued != null) {
            queued.end();
        }
        onResponse.accept(response);
    }
}
