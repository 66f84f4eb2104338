package dev.odradek.broker.partition;

import dev.odradek.broker.liveness.LeaderDoubt;
import dev.odradek.broker.partition.PartitionState.Applied;
import dev.odradek.log.AppendOutcome;
import dev.odradek.log.LogConfig;
import dev.odradek.log.LogFailureException;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.ReadBound;
import dev.odradek.log.producer.AppendOrigin;
import dev.odradek.log.producer.VerificationGuard;
import dev.odradek.log.producer.VerificationStart;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.metadata.TopicMirror;
import dev.odradek.wire.CopyWrite;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import io.netty.buffer.ByteBuf;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A partition with a replica on this broker: its log, its leadership and its delayed operations.
///
/// Thread-safe. Its components share one [PartitionState] and its lock, which is never held during
/// I/O:
///
/// | component | job |
/// | --- | --- |
/// | [PartitionState] | leadership and the high watermark |
/// | [PartitionWriter] | writes to the log |
/// | [AppendAcknowledger] | the wait until appended records may be acknowledged |
/// | [IsrUpdater] | follower progress, ISR changes, handovers and slow followers |
/// | [RecordDeleter] | DeleteRecords |
public final class Partition {
    /// Permits an append in any leader epoch.
    public static final int ANY_EPOCH = -1;

    private final TopicMeters meters;
    private final PartitionState state;
    private final PartitionWriter writer;
    private final AppendAcknowledger acknowledger;
    private final IsrUpdater isr;
    private final RecordDeleter deleter;
    // Null until the partition is in doubt for the first time.
    private volatile @Nullable LeaderDoubt doubt;

    public Partition(ReplicaContext context, PartitionLog log) {
        this.meters = context.meters().topic(log.topicPartition().topic());
        this.state = new PartitionState(context, log);
        this.isr = new IsrUpdater(state);
        this.writer = new PartitionWriter(state, meters, isr::checkDelays);
        this.acknowledger = new AppendAcknowledger(state);
        this.deleter = new RecordDeleter(state);
        log.listeners().onRequiredFlush(acknowledger::onFlushCompleted);
        log.listeners().onLogStartRaised(state.notifier::notifyRecordsDeleted);
        log.listeners().onRepaired(state::onRepaired);
    }

    public TopicPartition topicPartition() {
        return state.topicPartition();
    }

    public Uuid topicId() {
        return state.log().topicId();
    }

    public PartitionLog log() {
        return state.log();
    }

    /// The meters of the partition's topic.
    public TopicMeters meters() {
        return meters;
    }

    public PartitionTraffic traffic() {
        return writer.traffic();
    }

    /// Counts later appends and reads in `counters`.
    public void countTrafficIn(PartitionTraffic counters) {
        writer.countTrafficIn(counters);
    }

    /// The broker's tiered storage.
    public RemoteTier remote() {
        return state.context.remote();
    }

    /// Reads from the log. If the replica has just moved to another log directory, the read is
    /// repeated there.
    ///
    /// @throws LogFailureException if the log cannot be read
    /// @throws dev.odradek.base.disk.NotResidentException if the read would have to wait for the
    ///   move, and the caller must not block on a disk
    public <T extends @Nullable Object> T read(Function<PartitionLog, T> read) {
        PartitionLog used = state.log();
        try {
            return read.apply(used);
        } catch (LogFailureException e) {
            PartitionLog now = writer.logAfterReplacement();
            if (now.equals(used)) {
                throw e;
            }
            return read.apply(now);
        }
    }

    /// Applies a new configuration to the log.
    public void reconfigure(LogConfig config) {
        writer.reconfigure(config);
    }

    /// The state of the topic's mirror, or null if it is an ordinary topic.
    public @Nullable TopicMirror mirror() {
        return writer.mirror();
    }

    /// The time since a copier last appended here or changed the [#mirror], or since the partition
    /// was opened.
    public long copierIdleMs() {
        return writer.copierIdleMs();
    }

    /// Applies the state of the topic's mirror to all writes that have not started yet.
    ///
    /// @param leaderEpoch the partition's leader epoch in the same metadata image
    public void applyMirror(@Nullable TopicMirror mirror, int leaderEpoch) {
        writer.applyMirror(mirror, leaderEpoch);
    }

    /// Replaces the log with another one that has the same records. Appends are blocked in the
    /// meantime.
    ///
    /// @param swap returns the new log, or null to keep the current one
    /// @return whether the log was replaced
    public boolean replaceLog(Supplier<@Nullable PartitionLog> swap) {
        if (!writer.replaceLog(swap)) {
            return false;
        }
        // Everything that was waiting for a flush of the old log is now durable.
        acknowledger.onFlushCompleted();
        deleter.onStartCheckpointed(ErrorCode.NONE);
        return true;
    }

    /// Runs `task` on the writing thread once the log write in progress has finished. A follower
    /// must not report its fetch position before then, because a write from an earlier epoch may
    /// still change the log end offset.
    ///
    /// @param task must not block or throw
    /// @return false if no write is in progress, in which case `task` is not run
    public boolean whenWritten(Runnable task) {
        return writer.whenWritten(task);
    }

    /// Like [#whenWritten], but only if a new leader epoch of this broker is deferred until the log
    /// write in progress finishes. Otherwise returns false.
    public boolean whenEpochBegins(Runnable task) {
        return writer.whenEpochBegins(task);
    }

    /// Notifies `listener` of commits and leadership changes until [#unwatch] is called.
    public void watch(PartitionListener listener) {
        state.notifier.watch(listener, ReadBound.HIGH_WATERMARK);
    }

    /// Like [#watch(PartitionListener)], for a reader up to `bound`. The listener is notified when
    /// that offset moves.
    public void watch(PartitionListener listener, ReadBound bound) {
        state.notifier.watch(listener, bound);
    }

    public void unwatch(PartitionListener listener) {
        state.notifier.unwatch(listener);
    }

    // --- Leadership ------------------------------------------------------------------------------

    /// This broker's current role for the partition.
    public Leadership leadership() {
        return state.leadership();
    }

    /// Whether this broker is the leader.
    public boolean isLeader() {
        return state.isLeader();
    }

    /// Whether this broker is the leader, but may have been replaced: see [LeaderDoubt].
    public boolean isInDoubt() {
        return doubt instanceof LeaderDoubt rule
                && leadership() instanceof Leadership.Leading leading
                && rule.appliesTo(leading.isr());
    }

    /// Puts the partition in doubt for as long as `rule` applies to it, and notifies the requests
    /// that wait for it.
    public void markInDoubt(LeaderDoubt rule) {
        doubt = rule;
        acknowledger.onDoubt();
    }

    /// Whether a reassignment is in progress.
    public boolean isReassigning() {
        PartitionRegistration known = state.registration();
        return known != null && known.isReassigning();
    }

    /// See [PartitionRegistration#replicationFactor].
    public int replicationFactor() {
        PartitionRegistration known = state.registration();
        return known == null ? 0 : known.replicationFactor();
    }

    /// Whether this broker is the leader, and its ISR is smaller than the replication factor.
    public boolean isUnderReplicated() {
        return leadership() instanceof Leadership.Leading leading
                && leading.isr().size() < replicationFactor();
    }

    /// Whether a reassignment is adding a replica on the given broker.
    public boolean isAdding(int brokerId) {
        PartitionRegistration known = state.registration();
        return known != null
                && !known.addingReplicas().isEmpty()
                && known.addingReplicas().contains(brokerId);
    }

    /// Whether other replicas may be deleted as soon as this one joins the ISR.
    public boolean isAwaitedByReassignment() {
        PartitionRegistration known = state.registration();
        return known != null
                && known.isReassigning()
                && !known.isr().contains(state.context.brokerId());
    }

    /// Whether the latest metadata has this replica in the ISR, or is still unknown.
    public boolean mayBeInSync() {
        PartitionRegistration known = state.registration();
        return known == null || known.isr().contains(state.context.brokerId());
    }

    /// See [PartitionRegistration#isJoining].
    boolean isJoining(int brokerId) {
        PartitionRegistration known = state.registration();
        return known != null && known.isJoining(brokerId);
    }

    /// Checks that this broker is the leader in the client's epoch, and returns NONE if the client
    /// can be served (KIP-320).
    ///
    /// @param currentLeaderEpoch -1 if not provided
    public ErrorCode checkLeader(int currentLeaderEpoch) {
        return state.checkLeader(currentLeaderEpoch);
    }

    /// Like [#checkLeader], but with `anyReplica` a follower may serve the client too.
    public ErrorCode checkReplica(int currentLeaderEpoch, boolean anyReplica) {
        return anyReplica
                ? state.checkAnyRole(currentLeaderEpoch)
                : state.checkLeader(currentLeaderEpoch);
    }

    /// Applies the controller's registration of the partition, unless it is older than the current
    /// state. Does not wait for a log write in progress, because one stalled disk would then block
    /// all leadership changes. If the registration starts a leader epoch of this broker during such
    /// a write, the epoch begins when the write finishes ([#whenEpochBegins]).
    ///
    /// @return whether a leader epoch of this broker began in this call; false if the epoch was
    ///   deferred
    public boolean apply(PartitionRegistration registration) {
        Applied applied = state.apply(registration);
        if (applied != Applied.STALE
                && (state.isHandingOver()
                        || state.hasFollowerHold()
                        || registration.mayRemoveLeader(registration.isr()))) {
            isr.checkFollowers();
        }
        return applied == Applied.EPOCH_BEGUN;
    }

    /// Closes the partition because its topic was deleted or its directory failed. Waiters are
    /// completed with `error`.
    public void close(ErrorCode error) {
        state.close(error);
    }

    public boolean isClosed() {
        return state.closeError() != ErrorCode.NONE;
    }

    /// The error for a request that got a [LogFailureException] from the log. It is
    /// KAFKA_STORAGE_ERROR, unless the replica was removed during the request.
    public ErrorCode logFailureError() {
        return state.logFailureError();
    }

    // --- Appends ---------------------------------------------------------------------------------

    /// Appends one validated batch as the leader, and commits it at once if no follower has to
    /// replicate it first. Appends by coordinators are recorded in the metrics here, and appends by
    /// producers in [BatchAppender]. Blocks on the disk, so it must not be called on an event loop.
    ///
    /// @param batch the batch, whose base offset and leader epoch are set in place; not retained
    /// @param acksAll whether to reject the batch if the ISR is smaller than `min.insync.replicas`
    public AppendOutcome append(ByteBuf batch, AppendOrigin origin, boolean acksAll) {
        return append(batch, origin, acksAll, ANY_EPOCH, VerificationGuard.NONE, 0);
    }

    /// Like [#append(ByteBuf, AppendOrigin, boolean)], but rejects the batch with
    /// NOT_LEADER_OR_FOLLOWER if the leader epoch is no longer `leaderEpoch`.
    ///
    /// @param leaderEpoch the epoch in which the writer became leader, or [#ANY_EPOCH]
    /// @param guard from [#startVerification], for the first batch of a transaction
    /// @param transactionVersion the coordinator's transaction version for markers; otherwise 0
    public AppendOutcome append(
            ByteBuf batch,
            AppendOrigin origin,
            boolean acksAll,
            int leaderEpoch,
            VerificationGuard guard,
            int transactionVersion) {
        return writer.append(batch, origin, acksAll, leaderEpoch, guard, transactionVersion);
    }

    /// Performs a [CopyWrite] as the leader. Blocks on the disk, so it must not be called on an
    /// event loop.
    ///
    /// @param records the batches, whose leader epoch is set in place; empty for a probe
    /// @param areRecordsChecked whether the individual records are validated, or only the batches
    public CopyResult copy(
            ByteBuf records, @Nullable CopyWrite expected, boolean areRecordsChecked) {
        return writer.copy(records, expected, areRecordsChecked);
    }

    /// Starts the verification of a transaction before its coordinator is queried. See
    /// [PartitionLog#startVerification].
    public VerificationStart startVerification(
            long producerId, short epoch, int sequence, boolean epochBumps) {
        return writer.startVerification(producerId, epoch, sequence, epochBumps);
    }

    /// Notifies `waiter` when the high watermark reaches `endOffset`, or immediately if it already
    /// has. The waiter gets an error if this broker loses leadership first.
    ///
    /// @param endOffset the offset after the last record to wait for
    public void whenCommitted(long endOffset, CommitWaiter waiter) {
        whenCommitted(endOffset, state.leadership().epoch(), waiter);
    }

    /// Like [#whenCommitted(long, CommitWaiter)], but also fails if this broker has been a follower
    /// since the append, because other records may now have those offsets.
    ///
    /// @param leaderEpoch the partition's leader epoch, read before the append
    public void whenCommitted(long endOffset, int leaderEpoch, CommitWaiter waiter) {
        acknowledger.whenCommitted(endOffset, leaderEpoch, waiter);
    }

    /// Notifies `waiter` when the locally appended records below `endOffset` are as durable on this
    /// broker as `flush.messages` requires.
    ///
    /// @param endOffset the offset after the last record to wait for
    /// @return false if there is nothing to wait for, in which case `waiter` is not notified
    public boolean whenFlushed(long endOffset, CommitWaiter waiter) {
        return acknowledger.whenFlushed(endOffset, waiter);
    }

    /// Notifies `waiter` when the records below `endOffset` may be acknowledged with `acks=1`.
    /// Except during a [Handover], this is the same as [#whenFlushed].
    ///
    /// @param leaderEpoch the partition's leader epoch, read before the append
    /// @return false if there is nothing to wait for, in which case `waiter` is not notified
    public boolean whenAccepted(long endOffset, int leaderEpoch, CommitWaiter waiter) {
        return acknowledger.whenAccepted(endOffset, leaderEpoch, waiter);
    }

    /// Records that a produce request timed out before its records were acknowledged.
    public void onExpired() {
        state.context.meters().expiredProduces().mark(state.topicPartition());
    }

    /// Removes a waiter that is no longer waiting.
    public void removeWaiter(CommitWaiter waiter) {
        acknowledger.removeWaiter(waiter);
    }

    // --- Leader operations -----------------------------------------------------------------------

    /// Records that a follower has all records below its fetch offset, which may advance the high
    /// watermark or expand the ISR. The caller must already have checked the follower's log for
    /// divergence.
    ///
    /// @return the error that rejects the fetch, or NONE
    public ErrorCode onFollowerFetch(FollowerFetch fetch) {
        return isr.onFollowerFetch(fetch);
    }

    /// Re-evaluates the ISR and the high watermark if this broker is the leader. Proposes the
    /// removal of lagging followers from the ISR. Because other brokers start and stop, it also
    /// checks again which followers may join the ISR and which ones delayed operations must wait
    /// for.
    public void checkFollowers() {
        isr.checkFollowers();
    }

    /// Starts a [Handover] for an election that the controller plans.
    ///
    /// @param isUrgent whether the election has a deadline
    public void requestHandover(boolean isUrgent) {
        isr.startHandover(handover -> handover.request(isUrgent));
    }

    /// Starts a [Handover] that lasts until the broker stops.
    public void prepareShutdown() {
        isr.startHandover(Handover::shutDown);
    }

    /// Starts or cancels a [Handover] that lasts until another broker leads.
    public void prepareResignation(boolean resigns) {
        isr.startHandover(handover -> handover.resign(resigns));
    }

    /// Whether a clean election would lose no record that this broker has acknowledged, and no
    /// follower that was held out is still returning to the ISR.
    public boolean isReadyForHandover() {
        return isr.isReadyForHandover();
    }

    /// Returns the in-sync followers from which a consumer may read at `offset`, by descending log
    /// end offset. Empty if this broker is not the leader.
    public List<InSyncFollower> inSyncFollowersAt(long offset) {
        return isr.inSyncFollowersAt(offset);
    }

    /// Whether this broker is the leader, and its high watermark waits for a follower that is not
    /// in the ISR yet.
    public boolean isAboutToJoin(int brokerId) {
        return isr.isAboutToJoin(brokerId);
    }

    /// The follower that this leader holds out of the ISR, or that is returning from such a hold;
    /// -1 if there is none.
    public int slowFollower() {
        return state.slowFollower();
    }

    /// Deletes the records below `offset`, and notifies `waiter` once no live replica has them,
    /// even after a crash. Waits while the log is being replaced, but not for an append.
    ///
    /// @return NONE, or an error, in which case `waiter` is not notified
    public ErrorCode deleteRecordsBefore(long offset, CommitWaiter waiter) {
        return deleter.deleteRecordsBefore(offset, waiter);
    }

    /// The greatest offset below which no live replica has records, as known to the leader.
    public long lowWatermark() {
        return deleter.lowWatermark();
    }

    // --- Follower operations ---------------------------------------------------------------------

    public InitialCopy initialCopy() {
        return state.initialCopy;
    }

    /// Whether this broker has seen an unclean election since it was last in the ISR. The metadata
    /// shows one only until its leader has recovered, so a broker that was down misses it.
    public boolean hasSeenUncleanElection() {
        return state.hasSeenUncleanElection();
    }

    /// Whether this replica must discard its [InitialCopy] before it appends this leader's records.
    /// It never does at or above the leader's high watermark, where it may be eligible to lead.
    public boolean mustRestartCopy(int leaderId, long leaderHighWatermark) {
        PartitionLog log = state.log();
        return log.config().compaction().enabled()
                && log.logEndOffset() < leaderHighWatermark
                && log.logEndOffset() > log.logStartOffset()
                && state.initialCopy.mayBeFromOtherThan(
                        leaderId, isJoining(state.context.brokerId()));
    }

    /// Changes the log as a follower, provided that this broker still follows a leader in
    /// `leaderEpoch`. Blocks on the disk, so it must not be called on an event loop.
    ///
    /// @param sizeBytes the approximate number of bytes that the change appends
    /// @return null if the epoch has ended or has no leader
    /// @throws LogFailureException if the log cannot be changed
    public <T extends @Nullable Object> @Nullable T writeAsFollower(
            int leaderEpoch, int sizeBytes, Function<PartitionLog, T> change) {
        return writer.<T>writeAsFollower(leaderEpoch, sizeBytes, change);
    }
}
