package dev.odradek.broker.replica;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.logging.BugLog;
import dev.odradek.base.logging.RateLimitedLog;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.broker.fetch.PipelineTags.SentRange;
import dev.odradek.broker.partition.BrokerMeters;
import dev.odradek.broker.partition.CommitWaiter;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.ReplicaMoment;
import dev.odradek.broker.partition.ReplicationThrottle;
import dev.odradek.broker.partition.Traffic;
import dev.odradek.broker.peer.PeerChannel;
import dev.odradek.broker.replica.BusyDirectories.Directory;
import dev.odradek.broker.replica.FetchedAppends.Append;
import dev.odradek.broker.replica.FetchedAppends.Part;
import dev.odradek.log.AppendOutcome;
import dev.odradek.log.LogFailureException;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.epoch.EpochEndOffset;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.PartitionId;
import dev.odradek.wire.codec.BufferedRecords;
import dev.odradek.wire.message.FetchResponse.PartitionData;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Replicates partitions from one leader over a dedicated channel.
///
/// ```
///   fetch -> response -> appended -> flushed, if required -> fetch ...
///                     -> error, or the logs have diverged: the partition pauses, the others continue
///                     -> the records are only in remote storage: likewise ([RemoteStarts])
///                     -> a log directory is slow: its partitions pause ([BusyDirectories])
/// ```
///
/// [FetchCycle] sends the requests; this class applies their results to each partition.
@OwnedBy("the event loop of its channel")
final class ReplicaFetcher
        implements FetchCycle.Fetcher,
                PausedPartitions.Fetcher,
                BusyDirectories.Fetcher,
                FetchedAppends.Fetcher {
    private static final Logger log = LoggerFactory.getLogger(ReplicaFetcher.class);
    private static final BugLog bugs = new BugLog(log);
    private static final int THROTTLE_BACKOFF_MS = 1_000;
    private static final int CHECKPOINT_BACKOFF_MS = 1_000;

    private final int leaderId;
    private final PeerChannel channel;
    private final TaskQueue loop;
    private final ReplicationThrottle throttle;
    private final @Nullable FetchPacer pacer;
    private final FetcherSettings settings;
    private final FetcherMeters meters;
    private final ReplicaFetchSession session;
    private final FetchCycle cycle;
    private final FetchWindow window;
    private final LeaderOffsetLookup leader;
    private final PausedPartitions paused;
    private final RemoteStarts remoteStarts;
    private final BusyDirectories directories;
    private final FetchedAppends appends;
    // Partitions in fetch order. Those served most recently come last, because a leader without a
    // session fills its response in order.
    private final SequencedMap<PartitionId, FollowedPartition> partitions = new LinkedHashMap<>();
    private boolean closed;

    /// @param pacer null for a regular fetcher
    ReplicaFetcher(
            LeaderLink link,
            FetchWindow window,
            ReplicationThrottle throttle,
            @Nullable FetchPacer pacer,
            FetcherSettings settings,
            RateLimitedLog remoteFailures) {
        this.leaderId = link.leaderId();
        this.channel = link.channel();
        this.loop = channel.loop();
        this.throttle = throttle;
        this.pacer = pacer;
        this.settings = settings;
        this.meters = link.meters();
        this.session = new ReplicaFetchSession(settings, window.wantsPipeline(), this::isStepwise);
        this.window = window;
        this.cycle = new FetchCycle(link, settings, session, window, pacer, this);
        this.leader = new LeaderOffsetLookup(channel, settings);
        this.paused = new PausedPartitions(loop, leader, settings, this);
        this.remoteStarts =
                new RemoteStarts(leaderId, loop, leader, settings, paused, this, remoteFailures);
        this.directories = new BusyDirectories(loop, this);
        this.appends = new FetchedAppends(loop, directories, window.budget(), this);
    }

    // --- Adding and removing partitions; any thread ----------------------------------------------

    /// Starts following the partitions, replacing any earlier state for them.
    void add(Collection<FollowedPartition> added) {
        run(() -> {
            for (FollowedPartition partition : added) {
                FollowedPartition before = partitions.put(partition.key(), partition);
                if (before != null) {
                    drop(before);
                }
                activate(partition);
            }
            fetch();
        });
    }

    /// Stops following a partition.
    void remove(PartitionId key) {
        run(() -> {
            FollowedPartition removed = partitions.remove(key);
            if (removed != null) {
                drop(removed);
            }
        });
    }

    void close() {
        run(() -> {
            closed = true;
            partitions.values().forEach(this::drop);
            partitions.clear();
            cycle.close();
        });
        channel.close();
    }

    private void run(Runnable task) {
        if (!loop.tryExecute(task)) {
            log.debug(
                    "Ignoring a task for the replica fetcher for broker {} because its event"
                            + " loop has shut down",
                    leaderId);
        }
    }

    private void drop(FollowedPartition partition) {
        session.forget(partition);
        partition.state().becomeDropped();
        remoteStarts.cancel(partition);
    }

    private void activate(FollowedPartition partition) {
        if (partition.partition().whenWritten(() -> run(() -> paused.resume(partition)))) {
            // A log write from an earlier epoch or fetcher is still in progress and may change the
            // fetch offset.
            exclude(partition);
            return;
        }
        if (partition.mustFlushCopy()) {
            paused.flushCopy(partition);
            return;
        }
        include(partition);
        checkpointStart(partition);
        // Records from an earlier leader may not be flushed yet.
        awaitFlush(partition);
    }

    // --- Fetching --------------------------------------------------------------------------------

    @Override
    public void fetch() {
        cycle.advance();
    }

    @Override
    public Collection<FollowedPartition> partitions() {
        return partitions.values();
    }

    @Override
    public boolean prepareFetch() {
        return directories.prepareFetch(partitions.values());
    }

    @Override
    public void submit() {
        leader.send();
        appends.submit();
    }

    /// Whether the partition is likely to pause, which would waste the records in flight.
    private boolean isStepwise(FollowedPartition partition) {
        return partition.state().wasRecentlyExcluded()
                || ((partition.isBehind() || !partition.isValidated())
                        && throttle.isThrottled(partition.partition().topicPartition()));
    }

    @Override
    public void onPartition(PartitionId key, PartitionData data, long request) {
        FollowedPartition partition = partitions.get(key);
        if (partition == null || !partition.state().isFetching()) {
            return;
        }
        try {
            if (session.isPipelined()) {
                onPipelinedResponse(partition, data, request);
            } else if (partition.sent().isContinuedBy(request, partition.endOffset())) {
                onPartitionResponse(partition, data);
            } else {
                onStaleResponse(partition, data);
            }
        } catch (RuntimeException | LinkageError | VirtualMachineError e) {
            onFailure(partition, e);
        }
    }

    /// Handles the next result of the partition's stream; see [SentPosition].
    private void onPipelinedResponse(
            FollowedPartition partition, PartitionData data, long request) {
        SentPosition sent = partition.sent();
        if (sent.isObsolete(request)) {
            return;
        }
        if (partition.state().isAppending()) {
            // The leader repeats an error until the partition leaves the session.
            if (FollowedPartition.isSuccess(data)) {
                process(partition, data);
            }
        } else if (sent.isInterruptedAt(partition.endOffset())
                || (sent.hasAdvanced() && rejectsPosition(data))) {
            rejoin(partition);
        } else {
            onPartitionResponse(partition, data);
        }
    }

    /// Whether the result makes a follower truncate or restart its log. It must do so only for the
    /// position that it still has.
    private static boolean rejectsPosition(PartitionData data) {
        return data.divergingEpoch().epoch() >= 0
                || data.errorCode() == ErrorCode.OFFSET_OUT_OF_RANGE.code()
                || data.errorCode() == ErrorCode.OFFSET_MOVED_TO_TIERED_STORAGE.code();
    }

    /// Makes the leader start a new stream at the log end offset.
    private void rejoin(FollowedPartition partition) {
        exclude(partition);
        include(partition);
    }

    private void onFailure(FollowedPartition partition, Throwable failure) {
        if (!(failure instanceof LogFailureException)) {
            bugs.report("replicating " + partition, failure);
        } else if (!partition.isRetrying()) {
            log.warn(
                    "Failed to append replicated records to {}, retrying: {}",
                    partition,
                    failure.getMessage());
        }
        partition.onFailed();
        paused.pause(partition);
    }

    /// Handles a response for an earlier fetch offset. Its records are dropped, but its high
    /// watermark and log start offset are applied, because an incremental fetch reports each change
    /// only once.
    private void onStaleResponse(FollowedPartition partition, PartitionData data) {
        ReplicaMoment.STALE_FETCH_RESPONSE_DROPPED.reach();
        if (partition.canAdoptOffsets(data)) {
            appends.add(partition, new Part(data, Unpooled.EMPTY_BUFFER, null), true);
        } else {
            reportPosition(partition);
        }
    }

    /// Adds the partition to the next request if its position has changed, unless it is paused.
    ///
    /// @return whether the position differs from the one last sent to the leader
    private boolean reportPosition(FollowedPartition partition) {
        checkpointStart(partition);
        boolean hasMoved = partition.hasPositionChanged();
        if (session.isPipelined() && partition.sent().isInterruptedAt(partition.endOffset())) {
            rejoin(partition);
        } else if (hasMoved && partition.state().isFetching()) {
            session.include(partition);
        }
        return hasMoved;
    }

    /// Makes a new log start offset durable and then reports it. Fetching continues meanwhile.
    private void checkpointStart(FollowedPartition partition) {
        PartitionLog followed = partition.partition().log();
        if (followed.durableStartOffset() == followed.logStartOffset()
                || !partition.state().tryBeginCheckpoint()) {
            return;
        }
        followed.checkpointStartOffset(error ->
                run(() -> {
                    if (error == ErrorCode.NONE) {
                        onStartCheckpointed(partition);
                    } else {
                        loop.schedule(CHECKPOINT_BACKOFF_MS, () -> onStartCheckpointed(partition));
                    }
                }));
    }

    private void onStartCheckpointed(FollowedPartition partition) {
        partition.state().endCheckpoint();
        // An append in progress reports the position when it finishes.
        if (isFollowed(partition)
                && partition.state().isFetching()
                && !partition.state().isAppending()
                && reportPosition(partition)) {
            cycle.onUrgentChange();
            fetch();
        }
    }

    private void onPartitionResponse(FollowedPartition partition, PartitionData data) {
        ErrorCode error = ErrorCode.of(data.errorCode());
        switch (error) {
            case NONE -> {
                if (data.divergingEpoch().epoch() >= 0) {
                    truncate(partition, data);
                } else if (!partition.isValidated()
                        && partition.partition().mustRestartCopy(leaderId, data.highWatermark())) {
                    paused.truncateOnWorker(partition, partition::restartCopy);
                } else {
                    process(partition, data);
                }
            }
            case OFFSET_OUT_OF_RANGE -> {
                // The leader's log does not contain the fetch offset.
                if (!remoteStarts.trySkipTieredRecords(partition)) {
                    paused.resetOutOfRange(partition);
                }
            }
            case OFFSET_MOVED_TO_TIERED_STORAGE ->
                    remoteStarts.onOffsetMoved(partition, data.logStartOffset());
            default -> {
                // Usually one of the two brokers has not learned of a leader change yet.
                log.debug(
                        "Fetch from broker {} failed with {} for {}, retrying",
                        leaderId,
                        error,
                        partition);
                paused.pause(partition);
            }
        }
    }

    private void process(FollowedPartition partition, PartitionData data) {
        ByteBuf records = BufferedRecords.bufferOf(data.records());
        if (records.isReadable()) {
            partitions.putLast(partition.key(), partition);
        }
        SentRange range = SentRange.find(data);
        if (range != null) {
            partition.sent().onReceived(range);
        }
        appends.add(partition, new Part(data, records, range), false);
    }

    @Override
    public void onAppended(Append append) {
        FollowedPartition partition = append.partition;
        if (!isFollowed(partition)) {
            return;
        }
        try {
            if (append.failure != null) {
                onFailure(partition, append.failure);
            } else if (append.isStale) {
                reportPosition(partition);
            } else {
                onAppendOutcome(partition, append);
            }
        } catch (RuntimeException | LinkageError | VirtualMachineError e) {
            onFailure(partition, e);
        }
    }

    @Override
    public void onRejected(FollowedPartition partition) {
        paused.pause(partition);
    }

    private void onAppendOutcome(FollowedPartition partition, Append append) {
        PartitionData data = append.last.data();
        AppendOutcome outcome = append.outcome;
        if (outcome == null) {
            // The leader epoch has ended, and the metadata that names the new leader is about to be
            // applied.
            paused.pause(partition);
        } else if (outcome.equals(FollowedPartition.DEFERRED)) {
            // Leaving the session discards the responses to earlier requests.
            paused.pause(partition, 0);
        } else if (partition.beginsWithinBatch(data, outcome)) {
            charge(partition, append.sizeBytes, data.highWatermark());
            ByteBuf copy = Unpooled.copiedBuffer(append.last.records());
            paused.truncateOnWorker(partition, () -> partition.appendFromWithinBatch(data, copy));
        } else if (outcome instanceof AppendOutcome.Rejected rejected) {
            log.error(
                    "Failed to append records to {} from broker {} at offset {}, retrying: {}",
                    partition,
                    leaderId,
                    partition.endOffset(),
                    rejected.detail());
            partition.onFailed();
            paused.pause(partition);
        } else {
            partition.onAppendSucceeded();
            charge(partition, append.sizeBytes, data.highWatermark());
            if (reportPosition(partition)) {
                awaitFlush(partition);
            }
            boolean isLeftBehind = partition.onLeaderHighWatermark(data.highWatermark());
            if (pacer != null) {
                handOverIfCaughtUp(pacer, partition);
            } else if (partition.mustFlushCopy()) {
                paused.flushCopy(partition);
            } else if (isLeftBehind && partition.resumePacing() != null) {
                exclude(partition);
                partition.resumePacing().accept(partition);
            } else if (isThrottled(partition)) {
                paused.pause(partition, THROTTLE_BACKOFF_MS);
            }
        }
    }

    /// Counts fetched records for the throttle, the metrics and the pace.
    private void charge(FollowedPartition partition, int sizeBytes, long highWatermark) {
        throttle.count(partition.partition().topicPartition(), sizeBytes);
        count(partition.partition(), sizeBytes);
        if (pacer != null) {
            pacer.onAppended(partition, sizeBytes, highWatermark);
        }
    }

    private void handOverIfCaughtUp(FetchPacer pacer, FollowedPartition partition) {
        if (!partition.isBehind()) {
            exclude(partition);
            pacer.onCaughtUp(partition);
        }
    }

    private void count(Partition partition, int sizeBytes) {
        if (sizeBytes > 0) {
            meters.bytes().mark(sizeBytes);
            BrokerMeters all = partition.meters().broker();
            all.markNow(Traffic.REPLICATION_BYTES_IN, sizeBytes);
            if (partition.isAdding(settings.brokerId())) {
                all.markNow(Traffic.REASSIGNMENT_BYTES_IN, sizeBytes);
            }
        }
    }

    /// Whether the partition must wait because the follower replication quota is exceeded.
    private boolean isThrottled(FollowedPartition partition) {
        return partition.isBehind()
                && throttle.isThrottled(partition.partition().topicPartition())
                && throttle.isExceeded();
    }

    /// Delays the next fetch until a required flush has finished, so that unflushed records are not
    /// reported to the leader.
    private void awaitFlush(FollowedPartition partition) {
        long endOffset = partition.endOffset();
        if (!partition.partition().log().awaitsFlush(endOffset)) {
            return;
        }
        Directory directory = directories.begin(partition.io());
        CommitWaiter waiter = error -> run(() -> onFlushed(partition, directory, error));
        if (partition.partition().whenFlushed(endOffset, waiter)) {
            directory.delayed();
        } else {
            directory.end();
        }
    }

    private void onFlushed(FollowedPartition partition, Directory directory, ErrorCode error) {
        if (error != ErrorCode.NONE) {
            paused.pause(partition);
        }
        directory.end();
        fetch();
    }

    private void truncate(FollowedPartition partition, PartitionData data) {
        var leaderEpochEnd =
                new EpochEndOffset(
                        data.divergingEpoch().epoch(), data.divergingEpoch().endOffset());
        paused.truncateDiverged(
                partition, leaderEpochEnd, data.logStartOffset(), data.highWatermark());
    }

    // --- Pausing and resuming partitions ---------------------------------------------------------

    @Override
    @SuppressWarnings("ReferenceEquality") // An instance of a later epoch has the same key.
    public boolean isFollowed(FollowedPartition partition) {
        return !closed && partitions.get(partition.key()) == partition;
    }

    @Override
    public void exclude(FollowedPartition partition) {
        session.forget(partition);
        partition.state().becomePaused();
    }

    @Override
    public void awaitDirectory(FollowedPartition partition) {
        session.forget(partition);
        partition.state().becomeAwaitingDirectory();
        window.onDirectoryLate();
    }

    @Override
    public void include(FollowedPartition partition) {
        partition.state().becomeFetching();
        session.include(partition);
        cycle.onUrgentChange();
        directories.onPartitionAdded();
    }

    @Override
    public void resumeFetching(FollowedPartition partition) {
        if (isThrottled(partition)) {
            paused.pause(partition, THROTTLE_BACKOFF_MS);
        } else {
            activate(partition);
            fetch();
        }
    }

    @Override
    public String toString() {
        return "ReplicaFetcher(broker " + leaderId + ", " + partitions.size() + " partitions)";
    }
}
