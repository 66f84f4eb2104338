package dev.odradek.broker.partition;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.disk.ResidentReads;
import dev.odradek.base.task.LoopGuard;
import dev.odradek.broker.partition.DelayedOperations.Completed;
import dev.odradek.broker.partition.IsrProposals.Proposal;
import dev.odradek.broker.partition.IsrProposals.Result;
import dev.odradek.broker.partition.PartitionLeader.Change;
import dev.odradek.broker.partition.WriteLock.Purpose;
import dev.odradek.log.AppendOutcome;
import dev.odradek.log.AppendOutcome.Appended;
import dev.odradek.log.AppendOutcome.Rejected;
import dev.odradek.log.LogConfig;
import dev.odradek.log.LogFailureException;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.ReadBound;
import dev.odradek.log.producer.AppendOrigin;
import dev.odradek.log.producer.ProducerStateError;
import dev.odradek.log.producer.VerificationGuard;
import dev.odradek.log.producer.VerificationStart;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import io.netty.buffer.ByteBuf;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A partition with a replica on this broker: its log, its leadership and its delayed operations.
///
/// ```
///             controller elects this broker
///   Following ------------------------------> Leading
///             <------------------------------
///             controller elects another, or none
/// ```
///
/// The partition's lock is never held during I/O, so any thread may take it. A thread that writes
/// to the log holds the [WriteLock] instead, and can acquire it only while the broker has the
/// required role (leader or follower). Leadership may change while such a write is in progress:
///
/// | change | immediately | when the write has finished |
/// | --- | --- | --- |
/// | to follower | waiters and waiting writers fail | the write is not acknowledged; fetching begins ([#whenWritten]) |
/// | to leader | the old leader is no longer followed | the epoch begins at the log end offset |
/// | to a new epoch of this leader | nothing | the epoch begins at the log end offset |
@OwnedBy("its own lock")
public final class Partition {
    /// Permits an append in any leader epoch.
    public static final int ANY_EPOCH = -1;

    private final ReplicaContext context;
    private final TopicMeters meters;
    private final ReentrantLock lock = new ReentrantLock();
    private final WriteLock writeLock = new WriteLock(lock);
    // Replaced, under the lock, when the replica moves to another log directory.
    private volatile PartitionLog log;
    private final DelayedOperations delayed = new DelayedOperations();
    private final PartitionLeader leader;
    private final InitialCopy initialCopy = new InitialCopy();
    private volatile Leadership leadership =
            new Leadership.Following(-1, PartitionRegistration.NO_LEADER);
    // The controller's latest registration, shared with the metadata image; null before the first.
    private volatile @Nullable PartitionRegistration registration;
    // A registration that makes this broker the leader, deferred until the log write in progress
    // finishes; null if there is none.
    private @Nullable PartitionRegistration pendingElection;
    // The first epoch of this broker's current uninterrupted leadership.
    private int leaderSinceEpoch;
    // NONE until the partition is closed. The log of a closed partition may never be flushed again.
    private ErrorCode closeError = ErrorCode.NONE;
    private volatile PartitionTraffic traffic = PartitionTraffic.UNCOUNTED;

    public Partition(ReplicaContext context, PartitionLog log) {
        this.context = context;
        this.meters = context.meters().topic(log.topicPartition().topic());
        this.log = log;
        this.leader = new PartitionLeader(context);
        log.onRequiredFlush(this::onFlushCompleted);
    }

    public TopicPartition topicPartition() {
        return log.topicPartition();
    }

    public Uuid topicId() {
        return log.topicId();
    }

    public PartitionLog log() {
        return log;
    }

    /// The meters of the partition's topic.
    public TopicMeters meters() {
        return meters;
    }

    public PartitionTraffic traffic() {
        return traffic;
    }

    /// Counts later appends and reads in `counters`.
    public void countTrafficIn(PartitionTraffic counters) {
        traffic = counters;
    }

    /// The broker's tiered storage.
    public RemoteTier remote() {
        return context.remote();
    }

    /// Reads from the log. If the replica has just moved to another log directory, the read is
    /// repeated there.
    ///
    /// @throws LogFailureException if the log cannot be read
    /// @throws dev.odradek.base.disk.NotResidentException if the read would have to wait for the
    ///   move, and the caller must not block on a disk
    public <T extends @Nullable Object> T read(Function<PartitionLog, T> read) {
        PartitionLog used = log;
        try {
            return read.apply(used);
        } catch (LogFailureException e) {
            PartitionLog now = logAfterReplacement();
            if (now.equals(used)) {
                throw e;
            }
            return read.apply(now);
        }
    }

    /// Applies a new configuration to the log.
    public void reconfigure(LogConfig config) {
        lock.lock();
        try {
            log.reconfigure(config);
        } finally {
            lock.unlock();
        }
    }

    private PartitionLog logAfterReplacement() {
        lock.lock();
        try {
            awaitReplacement();
            return log;
        } finally {
            lock.unlock();
        }
    }

    /// Waits while the log is being replaced, unless its directory has failed. The caller holds the
    /// lock.
    private void awaitReplacement() {
        while (writeLock.isHeldFor(Purpose.LOG_REPLACEMENT) && log.failure() == null) {
            ResidentReads.checkMayBlock();
            LoopGuard.checkBlocking("waits for the move of", topicPartition());
            writeLock.await();
        }
    }

    /// Replaces the log with another one that has the same records. Appends are blocked in the
    /// meantime.
    ///
    /// @param swap returns the new log, or null to keep the current one
    /// @return whether the log was replaced
    public boolean replaceLog(Supplier<@Nullable PartitionLog> swap) {
        LoopGuard.checkBlocking("takes a write lock of", topicPartition());
        lock.lock();
        try {
            while (writeLock.isHeld()) {
                writeLock.await();
            }
            writeLock.acquire(Purpose.LOG_REPLACEMENT, log.logEndOffset());
        } finally {
            lock.unlock();
        }
        PartitionLog other = null;
        try {
            other = swap.get();
        } finally {
            lock.lock();
            try {
                if (other != null) {
                    other.maintenance().copyLateChangesFrom(log);
                    other.onRequiredFlush(this::onFlushCompleted);
                    log = other;
                }
            } finally {
                endWriteAndUnlock(Completed.NOTHING);
            }
        }
        if (other != null) {
            // Everything that was waiting for a flush of the old log is now durable.
            onFlushCompleted();
            onStartCheckpointed(ErrorCode.NONE);
        }
        return other != null;
    }

    /// Releases the write lock, begins any pending leader epoch, releases the partition's lock, and
    /// then notifies the waiters.
    ///
    /// @param byWrite the delayed operations that can complete as a result of the write
    private void endWriteAndUnlock(Completed byWrite) {
        List<Runnable> tasks;
        Completed byElection = null;
        try {
            tasks = writeLock.release();
            PartitionRegistration won = pendingElection;
            if (won != null) {
                pendingElection = null;
                byElection = beginEpoch(won);
            }
        } finally {
            lock.unlock();
        }
        delayed.notifyCompleted(byWrite);
        if (byElection != null) {
            delayed.notifyCompleted(byElection);
            delayed.wakeAll();
        }
        if (!tasks.isEmpty()) {
            tasks.forEach(Runnable::run);
        }
    }

    /// Runs `task` on the writing thread once the log write in progress has finished. A follower
    /// must not report its fetch position before then, because a write from an earlier epoch may
    /// still change the log end offset.
    ///
    /// @param task must not block or throw
    /// @return false if no write is in progress, in which case `task` is not run
    public boolean whenWritten(Runnable task) {
        lock.lock();
        try {
            if (writeLock.isHeld()) {
                writeLock.afterRelease(task);
            }
            return writeLock.isHeld();
        } finally {
            lock.unlock();
        }
    }

    /// Like [#whenWritten], but only if a new leader epoch of this broker is deferred until the log
    /// write in progress finishes. Otherwise returns false.
    public boolean whenEpochBegins(Runnable task) {
        lock.lock();
        try {
            return pendingElection != null && whenWritten(task);
        } finally {
            lock.unlock();
        }
    }

    /// This broker's current role for the partition.
    public Leadership leadership() {
        return leadership;
    }

    /// Whether this broker is the leader.
    public boolean isLeader() {
        return leadership instanceof Leadership.Leading;
    }

    /// Whether a reassignment is in progress.
    public boolean isReassigning() {
        PartitionRegistration known = registration;
        return known != null && known.isReassigning();
    }

    /// Whether a reassignment is adding a replica on the given broker.
    public boolean isAdding(int brokerId) {
        PartitionRegistration known = registration;
        return known != null
                && !known.addingReplicas().isEmpty()
                && known.addingReplicas().contains(brokerId);
    }

    /// See [PartitionRegistration#isJoining].
    boolean isJoining(int brokerId) {
        PartitionRegistration known = registration;
        return known != null && known.isJoining(brokerId);
    }

    /// Checks that this broker is the leader in the client's epoch, and returns NONE if the client
    /// can be served (KIP-320).
    ///
    /// @param currentLeaderEpoch -1 if not provided
    public ErrorCode checkLeader(int currentLeaderEpoch) {
        Leadership now = leadership;
        ErrorCode epoch = now.checkEpoch(currentLeaderEpoch);
        if (epoch != ErrorCode.NONE) {
            return epoch;
        }
        return now instanceof Leadership.Leading
                ? ErrorCode.NONE
                : ErrorCode.NOT_LEADER_OR_FOLLOWER;
    }

    /// Like [#checkLeader], but with `anyReplica` a follower may serve the client too.
    public ErrorCode checkReplica(int currentLeaderEpoch, boolean anyReplica) {
        return anyReplica
                ? leadership.checkEpoch(currentLeaderEpoch)
                : checkLeader(currentLeaderEpoch);
    }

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
        LoopGuard.checkBlocking("takes a write lock of", topicPartition());
        int sizeBytes = batch.readableBytes();
        int epoch;
        lock.lock();
        try {
            Rejected rejected;
            while ((rejected = checkAppend(acksAll, leaderEpoch)) == null && writeLock.isHeld()) {
                writeLock.await();
            }
            if (rejected != null) {
                return rejected;
            }
            epoch = leadership.epoch();
            writeLock.acquire(Purpose.RECORDS, log.logEndOffset());
        } finally {
            lock.unlock();
        }
        AppendOutcome outcome = null;
        boolean isStillLeader;
        try {
            outcome = log.appendAsLeader(batch, epoch, origin, guard, transactionVersion);
        } catch (LogFailureException e) {
            outcome = new Rejected(ErrorCode.KAFKA_STORAGE_ERROR, e.toString());
        } finally {
            isStillLeader = endAppend(outcome instanceof Appended ? sizeBytes : 0);
        }
        if (!isStillLeader && !(outcome instanceof Rejected)) {
            return epochEnded(epoch);
        }
        if (outcome instanceof Appended appended) {
            delayed.notifyAppended(sizeBytes);
            if (origin != AppendOrigin.CLIENT) {
                meters.recordAppend(
                        appended.lastOffset() - appended.baseOffset() + 1,
                        sizeBytes,
                        context.clock().nanoTime());
            }
        }
        return outcome;
    }

    /// Returns the reason to reject an append now, or null if it is allowed.
    private @Nullable Rejected checkAppend(boolean acksAll, int leaderEpoch) {
        if (!(leadership instanceof Leadership.Leading leading)) {
            return new Rejected(
                    ErrorCode.NOT_LEADER_OR_FOLLOWER,
                    "This broker is not the leader of " + topicPartition());
        }
        if (leaderEpoch != ANY_EPOCH && leaderEpoch != leading.epoch()) {
            return epochEnded(leaderEpoch);
        }
        if (acksAll && PartitionLeader.isUnderMinInsync(leading, log)) {
            return new Rejected(
                    ErrorCode.NOT_ENOUGH_REPLICAS,
                    "The ISR of %s has %d replicas, but min.insync.replicas requires %d"
                            .formatted(
                                    topicPartition(),
                                    leading.isr().size(),
                                    PartitionLeader.minInsync(leading, log)));
        }
        return null;
    }

    private Rejected epochEnded(int epoch) {
        return new Rejected(
                ErrorCode.NOT_LEADER_OR_FOLLOWER,
                "Leader epoch %d of %s has ended".formatted(epoch, topicPartition()));
    }

    /// Advances the high watermark as far as the append allows, and releases the write lock.
    ///
    /// @param sizeBytes 0 if nothing was appended
    /// @return whether this broker is still the leader; if so the epoch is unchanged, because no
    ///   epoch begins during a write
    private boolean endAppend(int sizeBytes) {
        Completed completed = Completed.NOTHING;
        lock.lock();
        try {
            if (!(leadership instanceof Leadership.Leading leading)) {
                return false;
            }
            if (sizeBytes > 0) {
                leader.onAppend(writeLock.endOffsetBefore());
                delayed.onAppend(sizeBytes);
                traffic.onAppend(sizeBytes);
                completed = commitUpTo(log.logEndOffset(), leading);
            }
            return true;
        } finally {
            endWriteAndUnlock(completed);
        }
    }

    /// Starts the verification of a transaction before its coordinator is queried. See
    /// [PartitionLog#startVerification].
    public VerificationStart startVerification(
            long producerId, short epoch, int sequence, boolean epochBumps) {
        lock.lock();
        try {
            return leadership instanceof Leadership.Leading
                    ? log.startVerification(producerId, epoch, sequence, epochBumps)
                    : new VerificationStart.Rejected(
                            new ProducerStateError(
                                    ErrorCode.NOT_LEADER_OR_FOLLOWER,
                                    "This broker is not the leader of " + topicPartition()));
        } finally {
            lock.unlock();
        }
    }

    /// Returns the leader's log end offset, excluding any append in progress. The caller holds the
    /// lock.
    private long leaderEnd() {
        return writeLock.isHeld() ? writeLock.endOffsetBefore() : log.logEndOffset();
    }

    /// Advances the high watermark. The caller holds the lock.
    private Completed commit(Leadership.Leading leading) {
        return commitUpTo(leaderEnd(), leading);
    }

    private Completed commitUpTo(long leaderEnd, Leadership.Leading leading) {
        long before = log.highWatermark();
        leader.commit(leading, log, leaderEnd);
        Completed committed =
                delayed.onCommit(before, log.offsets(), PartitionLeader.commitResult(leading, log));
        return delayed.awaitsHandover()
                ? committed.with(delayed.onRelease(leader.handover().release(log)))
                : committed;
    }

    /// Notifies `waiter` when the high watermark reaches `endOffset`, or immediately if it already
    /// has. The waiter gets an error if this broker loses leadership first.
    ///
    /// @param endOffset the offset after the last record to wait for
    public void whenCommitted(long endOffset, CommitWaiter waiter) {
        whenCommitted(endOffset, leadership.epoch(), waiter);
    }

    /// Like [#whenCommitted(long, CommitWaiter)], but also fails if this broker has been a follower
    /// since the append, because other records may now have those offsets.
    ///
    /// @param leaderEpoch the partition's leader epoch, read before the append
    public void whenCommitted(long endOffset, int leaderEpoch, CommitWaiter waiter) {
        ErrorCode result = ErrorCode.NONE;
        lock.lock();
        try {
            if (!(leadership instanceof Leadership.Leading leading)
                    || leaderEpoch < leaderSinceEpoch) {
                result = ErrorCode.NOT_LEADER_OR_FOLLOWER;
            } else if (log.highWatermark() < endOffset) {
                delayed.awaitCommit(endOffset, waiter);
                return;
            } else {
                result = PartitionLeader.commitResult(leading, log);
            }
        } finally {
            lock.unlock();
        }
        waiter.onComplete(result);
    }

    /// Notifies `waiter` when the locally appended records below `endOffset` are as durable on this
    /// broker as `flush.messages` requires.
    ///
    /// @param endOffset the offset after the last record to wait for
    /// @return false if there is nothing to wait for, in which case `waiter` is not notified
    public boolean whenFlushed(long endOffset, CommitWaiter waiter) {
        if (!log.awaitsFlush(endOffset)) {
            return false;
        }
        ErrorCode result;
        lock.lock();
        try {
            result = log.failure() == null ? closeError : ErrorCode.KAFKA_STORAGE_ERROR;
            if (result == ErrorCode.NONE && log.awaitsFlush(endOffset)) {
                delayed.awaitFlush(endOffset, waiter);
                return true;
            }
        } finally {
            lock.unlock();
        }
        waiter.onComplete(result);
        return true;
    }

    /// Notifies `waiter` when the records below `endOffset` may be acknowledged with `acks=1`.
    /// Except during a [Handover], this is the same as [#whenFlushed].
    ///
    /// @param leaderEpoch the partition's leader epoch, read before the append
    /// @return false if there is nothing to wait for, in which case `waiter` is not notified
    public boolean whenAccepted(long endOffset, int leaderEpoch, CommitWaiter waiter) {
        if (!leader.handover().isHolding()) {
            return whenFlushed(endOffset, waiter);
        }
        lock.lock();
        try {
            if (isLeader() && leaderEpoch >= leaderSinceEpoch) {
                boolean waits = leader.handover().release(log) < endOffset;
                if (waits) {
                    delayed.awaitHandover(endOffset, waiter);
                }
                return waits;
            }
        } finally {
            lock.unlock();
        }
        waiter.onComplete(ErrorCode.NOT_LEADER_OR_FOLLOWER);
        return true;
    }

    /// Called when a pending flush of the log has completed or failed.
    private void onFlushCompleted() {
        Completed flushed;
        Completed completed = Completed.NOTHING;
        lock.lock();
        try {
            if (log.failure() != null) {
                flushed = delayed.failAppends(ErrorCode.KAFKA_STORAGE_ERROR);
            } else {
                flushed = delayed.onFlush(log.recoveryPoint());
                if (leadership instanceof Leadership.Leading leading) {
                    completed = commit(leading);
                }
            }
        } finally {
            lock.unlock();
        }
        delayed.notifyCompleted(flushed);
        delayed.notifyCompleted(completed);
    }

    /// Records that a produce request timed out before its records were acknowledged.
    public void onExpired() {
        context.meters().expiredProduces().mark(topicPartition());
    }

    /// Removes a waiter that is no longer waiting.
    public void removeWaiter(CommitWaiter waiter) {
        lock.lock();
        try {
            delayed.removeWaiter(waiter);
        } finally {
            lock.unlock();
        }
    }

    /// Notifies `listener` of commits and leadership changes until [#unwatch] is called.
    public void watch(PartitionListener listener) {
        delayed.watch(listener, ReadBound.HIGH_WATERMARK);
    }

    /// Like [#watch(PartitionListener)], for a reader up to `bound`. With LOG_END, the listener is
    /// notified of appends instead of commits.
    public void watch(PartitionListener listener, ReadBound bound) {
        delayed.watch(listener, bound);
    }

    public void unwatch(PartitionListener listener) {
        delayed.unwatch(listener);
    }

    /// Applies the controller's registration of the partition, unless it is older than the current
    /// state. Does not wait for a log write in progress. If the registration starts a leader epoch
    /// of this broker during such a write, the epoch begins when the write finishes
    /// ([#whenEpochBegins]).
    ///
    /// @return whether a leader epoch of this broker began in this call; false if the epoch was
    ///   deferred
    public boolean apply(PartitionRegistration registration) {
        Completed completed = Completed.NOTHING;
        boolean begins = false;
        lock.lock();
        try {
            Leadership before = leadership;
            if (isStale(registration, before) || isOlderThanElection(registration)) {
                return false;
            }
            this.registration = registration;
            log.maintenance()
                    .retainTombstones(registration.isr().size() < registration.replicas().size());
            if (registration.leader() != context.brokerId()) {
                completed =
                        stepDown(
                                registration.leaderEpoch(),
                                registration.leader(),
                                ErrorCode.NOT_LEADER_OR_FOLLOWER);
            } else if (before instanceof Leadership.Leading same
                    && same.epoch() == registration.leaderEpoch()) {
                Leadership.Leading leading = leader.update(registration, same);
                leadership = leading;
                completed = commit(leading);
            } else if (writeLock.isHeld()) {
                deferEpoch(registration);
            } else {
                begins = true;
                completed = beginEpoch(registration);
            }
        } finally {
            lock.unlock();
        }
        delayed.notifyCompleted(completed);
        delayed.wakeAll();
        if (leader.handover().isHolding() || registration.mayRemoveLeader(registration.isr())) {
            checkFollowers();
        }
        return begins;
    }

    /// Begins a leader epoch at the log end offset. The caller holds the lock, and no write is in
    /// progress.
    private Completed beginEpoch(PartitionRegistration registration) {
        if (!isLeader()) {
            leaderSinceEpoch = registration.leaderEpoch();
            initialCopy.onComplete();
        }
        log.assignEpoch(registration.leaderEpoch(), log.logEndOffset());
        Leadership.Leading leading = leader.begin(registration, log.logEndOffset());
        leadership = leading;
        return commit(leading);
    }

    /// Defers a leader epoch until the log write in progress finishes. If this broker is already
    /// the leader, it stays in its old epoch until then, as if the metadata had arrived later.
    private void deferEpoch(PartitionRegistration registration) {
        pendingElection = registration;
        if (!isLeader()) {
            leadership =
                    new Leadership.Following(
                            registration.leaderEpoch(), PartitionRegistration.NO_LEADER);
            writeLock.wakeWaiters();
        }
    }

    /// Makes this broker a follower of `leaderId`. The caller holds the lock.
    ///
    /// @param error the result for all waiters
    private Completed stepDown(int epoch, int leaderId, ErrorCode error) {
        pendingElection = null;
        leader.end();
        leadership = new Leadership.Following(epoch, leaderId);
        writeLock.wakeWaiters();
        return delayed.failAll(error);
    }

    private boolean isOlderThanElection(PartitionRegistration registration) {
        return pendingElection != null
                && registration.leaderEpoch() < pendingElection.leaderEpoch();
    }

    /// Whether a registration is older than the current state. This can happen because
    /// AlterPartition responses may be ahead of the metadata log.
    private static boolean isStale(PartitionRegistration registration, Leadership before) {
        return registration.leaderEpoch() < before.epoch()
                || (before instanceof Leadership.Leading same
                        && registration.leaderEpoch() == same.epoch()
                        && registration.partitionEpoch() < same.partitionEpoch());
    }

    /// Closes the partition because its topic was deleted or its directory failed. Waiters are
    /// completed with `error`.
    public void close(ErrorCode error) {
        Completed completed;
        lock.lock();
        try {
            closeError = error;
            completed = stepDown(leadership.epoch(), PartitionRegistration.NO_LEADER, error);
        } finally {
            lock.unlock();
        }
        delayed.notifyCompleted(completed);
        delayed.wakeAll();
    }

    // --- Leader operations -----------------------------------------------------------------------

    /// Records that a follower has all records below its fetch offset, which may advance the high
    /// watermark or expand the ISR. The caller must already have checked the follower's log for
    /// divergence.
    ///
    /// @return the error that rejects the fetch, or NONE
    public ErrorCode onFollowerFetch(FollowerFetch fetch) {
        List<CommitWaiter> deleted;
        Completed completed;
        Change change;
        lock.lock();
        try {
            ErrorCode error = checkLeader(fetch.currentLeaderEpoch());
            if (error != ErrorCode.NONE || !(leadership instanceof Leadership.Leading leading)) {
                return error;
            }
            error = leader.onFetch(fetch, log);
            if (error != ErrorCode.NONE) {
                return error;
            }
            deleted = completedDeletions();
            change = leader.expand(leading, log);
            completed = commit(leading, change);
        } finally {
            lock.unlock();
        }
        OffsetWaiters.notifyWaiters(deleted, ErrorCode.NONE);
        delayed.notifyCompleted(completed);
        propose(change);
        return ErrorCode.NONE;
    }

    /// Re-evaluates the ISR and the high watermark if this broker is the leader. Proposes the
    /// removal of lagging followers from the ISR. Because other brokers start and stop, it also
    /// checks again which followers may join the ISR and which ones delayed operations must wait
    /// for.
    public void checkFollowers() {
        if (!(leadership instanceof Leadership.Leading known) || known.replicas().size() == 1) {
            return;
        }
        List<CommitWaiter> deleted;
        Completed completed;
        Change change;
        lock.lock();
        try {
            if (!(leadership instanceof Leadership.Leading leading)) {
                return;
            }
            deleted = completedDeletions();
            change = leader.expand(leading, log);
            if (change == null) {
                change = leader.shrink(leading, log, leaderEnd());
            }
            completed = commit(leading, change);
        } finally {
            lock.unlock();
        }
        OffsetWaiters.notifyWaiters(deleted, ErrorCode.NONE);
        delayed.notifyCompleted(completed);
        propose(change);
    }

    /// Starts a [Handover] for an election that the controller plans.
    public void requestHandover() {
        startHandover(Handover::request);
    }

    /// Starts a [Handover] that lasts until the broker stops.
    public void prepareShutdown() {
        startHandover(Handover::shutDown);
    }

    private void startHandover(Consumer<Handover> start) {
        lock.lock();
        try {
            start.accept(leader.handover());
        } finally {
            lock.unlock();
        }
        checkFollowers();
    }

    /// Whether a clean election would lose no record that this broker has acknowledged.
    public boolean isReadyForHandover() {
        lock.lock();
        try {
            return !(leadership instanceof Leadership.Leading leading)
                    || leading.maximalIsr().size() == 1
                    || leader.handover().isReady(log);
        } finally {
            lock.unlock();
        }
    }

    /// Removes and returns the DeleteRecords waiters whose offset all live replicas have reached.
    /// The caller holds the lock.
    private List<CommitWaiter> completedDeletions() {
        return delayed.awaitsDeletion() ? delayed.onDeletion(durableLowWatermark()) : List.of();
    }

    /// Followers report only durable log start offsets.
    private long durableLowWatermark() {
        return Math.min(leader.lowWatermark(log), log.durableStartOffset());
    }

    private void onStartCheckpointed(ErrorCode result) {
        List<CommitWaiter> waiters;
        lock.lock();
        try {
            waiters =
                    result == ErrorCode.NONE
                            ? completedDeletions()
                            : delayed.onDeletion(Long.MAX_VALUE);
        } finally {
            lock.unlock();
        }
        OffsetWaiters.notifyWaiters(waiters, result);
    }

    /// Like [#commit(Leadership.Leading)], after first applying the maximal ISR of `change`.
    private Completed commit(Leadership.Leading leading, @Nullable Change change) {
        if (change == null) {
            return commit(leading);
        }
        leadership = change.leading();
        return commit(change.leading());
    }

    /// Proposes an ISR change to the controller. Called without the lock.
    private void propose(@Nullable Change change) {
        if (change != null) {
            Proposal proposal = change.proposal();
            context.proposals()
                    .propose(
                            proposal,
                            result -> {
                                if (change.altersIsr()) {
                                    context.meters().onIsrResponse(change.leading(), result);
                                }
                                onIsrResult(proposal, result);
                            });
        }
    }

    private void onIsrResult(Proposal proposal, Result result) {
        Completed completed = Completed.NOTHING;
        Change next = null;
        lock.lock();
        try {
            if (!(leadership instanceof Leadership.Leading leading)) {
                return;
            }
            Leadership.Leading updated = leader.onResult(proposal, result, leading, log);
            if (updated != null) {
                leadership = updated;
                next = result.error() == ErrorCode.NONE ? leader.expand(updated, log) : null;
                completed = commit(updated, next);
            } else if (leader.isPending(proposal) && !leader.isOutcomeUnknown()) {
                next = new Change(proposal, leading);
            }
        } finally {
            lock.unlock();
        }
        delayed.notifyCompleted(completed);
        propose(next);
    }

    /// Returns the in-sync followers from which a consumer may read at `offset`, by descending log
    /// end offset. Empty if this broker is not the leader.
    public List<InSyncFollower> inSyncFollowersAt(long offset) {
        lock.lock();
        try {
            return leadership instanceof Leadership.Leading leading
                    ? leader.inSyncWithOffset(leading, offset, log.logEndOffset())
                    : List.of();
        } finally {
            lock.unlock();
        }
    }

    /// Whether this broker is the leader, and its high watermark waits for a follower that is not
    /// in the ISR yet.
    public boolean isAboutToJoin(int brokerId) {
        lock.lock();
        try {
            return leader.isAboutToJoin(brokerId, leaderEnd());
        } finally {
            lock.unlock();
        }
    }

    /// Deletes the records below `offset`, and notifies `waiter` once no live replica has them,
    /// even after a crash. Waits while the log is being replaced, but not for an append.
    ///
    /// @return NONE, or an error, in which case `waiter` is not notified
    public ErrorCode deleteRecordsBefore(long offset, CommitWaiter waiter) {
        boolean waits = false;
        lock.lock();
        try {
            awaitReplacement();
            if (!(leadership instanceof Leadership.Leading)) {
                return ErrorCode.NOT_LEADER_OR_FOLLOWER;
            }
            ErrorCode error = log.deleteRecordsBefore(offset);
            if (error != ErrorCode.NONE) {
                return error;
            }
            if (durableLowWatermark() < offset) {
                delayed.awaitDeletion(offset, waiter);
                waits = true;
            }
        } finally {
            lock.unlock();
        }
        if (waits) {
            log.checkpointStartOffset(this::onStartCheckpointed);
            // Wake parked follower fetches, so that they see the new log start offset.
            delayed.wakeFollowers();
        } else {
            waiter.onComplete(ErrorCode.NONE);
        }
        return ErrorCode.NONE;
    }

    /// The greatest offset below which no live replica has records, as known to the leader.
    public long lowWatermark() {
        lock.lock();
        try {
            return leader.lowWatermark(log);
        } finally {
            lock.unlock();
        }
    }

    // --- Follower operations ---------------------------------------------------------------------

    public InitialCopy initialCopy() {
        return initialCopy;
    }

    /// Whether this replica must discard its [InitialCopy] before it appends this leader's records.
    /// It never does at or above the leader's high watermark, where it may be eligible to lead.
    public boolean mustRestartCopy(int leaderId, long leaderHighWatermark) {
        return log.config().compaction().enabled()
                && log.logEndOffset() < leaderHighWatermark
                && log.logEndOffset() > log.logStartOffset()
                && initialCopy.mayBeFromOtherThan(leaderId, isJoining(context.brokerId()));
    }

    /// Changes the log as a follower, provided that this broker still follows a leader in
    /// `leaderEpoch`. Blocks on the disk, so it must not be called on an event loop.
    ///
    /// @param sizeBytes the approximate number of bytes that the change appends
    /// @return null if the epoch has ended or has no leader
    /// @throws LogFailureException if the log cannot be changed
    public <T extends @Nullable Object> @Nullable T writeAsFollower(
            int leaderEpoch, int sizeBytes, Function<PartitionLog, T> change) {
        LoopGuard.checkBlocking("takes a write lock of", topicPartition());
        lock.lock();
        try {
            while (follows(leaderEpoch) && writeLock.isHeld()) {
                writeLock.await();
            }
            if (!follows(leaderEpoch)) {
                return null;
            }
            writeLock.acquire(Purpose.RECORDS, log.logEndOffset());
        } finally {
            lock.unlock();
        }
        long committedBefore = log.highWatermark();
        try {
            return change.apply(log);
        } finally {
            Completed completed = Completed.NOTHING;
            lock.lock();
            try {
                if (log.logEndOffset() > writeLock.endOffsetBefore()) {
                    delayed.onAppend(sizeBytes);
                    traffic.onAppend(sizeBytes);
                }
                completed = delayed.onCommit(committedBefore, log.offsets(), ErrorCode.NONE);
            } finally {
                endWriteAndUnlock(completed);
            }
        }
    }

    private boolean follows(int leaderEpoch) {
        return leadership instanceof Leadership.Following(int epoch, int leaderId)
                && epoch == leaderEpoch
                && leaderId != PartitionRegistration.NO_LEADER;
    }
}
