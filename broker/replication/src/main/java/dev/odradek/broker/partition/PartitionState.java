package dev.odradek.broker.partition;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.odradek.base.check.BrokenInvariantException;
import dev.odradek.base.check.Invariant;
import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.check.TaskLock;
import dev.odradek.base.disk.ResidentReads;
import dev.odradek.base.task.LoopGuard;
import dev.odradek.broker.partition.DelayedOperations.Completed;
import dev.odradek.broker.partition.Leadership.Following;
import dev.odradek.broker.partition.Leadership.Leading;
import dev.odradek.broker.partition.WriteLock.Purpose;
import dev.odradek.log.PartitionLog;
import dev.odradek.metadata.LeaderRecoveryState;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.TopicPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// The state that the components of a [Partition] share, its lock, and the changes of leadership.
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
/// | to follower | waiters and waiting writers fail | the write is not acknowledged; fetching begins ([Partition#whenWritten]) |
/// | to leader | the old leader is no longer followed | the epoch begins at the log end offset |
/// | to a new epoch of this leader | nothing | the epoch begins at the log end offset |
@OwnedBy("the partition's lock")
final class PartitionState {
    final ReplicaContext context;
    final ReentrantLock lock = new TaskLock();
    final PartitionNotifier notifier = new PartitionNotifier();
    final InitialCopy initialCopy = new InitialCopy();

    @GuardedBy("lock")
    final WriteLock writeLock = new WriteLock(lock);

    @GuardedBy("lock")
    final DelayedOperations delayed;

    @GuardedBy("lock")
    final PartitionLeader leader;

    // The volatile fields are changed under the lock, and read without it.
    private volatile PartitionLog log;
    private volatile Leadership leadership = new Following(-1, PartitionRegistration.NO_LEADER);
    // The controller's latest registration, shared with the metadata image; null before the first.
    private volatile @Nullable PartitionRegistration registration;

    // A registration that makes this broker the leader, deferred until the log write in progress
    // finishes; null if there is none. Written under the lock.
    private volatile @Nullable PartitionRegistration pendingElection;

    // Whether this broker has seen an unclean election since it was last in the ISR.
    private volatile boolean hasSeenUncleanElection;

    // NONE until the partition is closed. The log of a closed partition may never be flushed again.
    private volatile ErrorCode closeError = ErrorCode.NONE;

    // The first epoch of this broker's current uninterrupted leadership.
    @GuardedBy("lock")
    private int leaderSinceEpoch;

    PartitionState(ReplicaContext context, PartitionLog log) {
        this.context = context;
        this.log = log;
        this.delayed = new DelayedOperations(log.offsets());
        this.leader = new PartitionLeader(context);
    }

    TopicPartition topicPartition() {
        return log.topicPartition();
    }

    PartitionLog log() {
        return log;
    }

    Leadership leadership() {
        return leadership;
    }

    boolean isLeader() {
        return leadership instanceof Leading;
    }

    @Nullable PartitionRegistration registration() {
        return registration;
    }

    boolean hasSeenUncleanElection() {
        return hasSeenUncleanElection;
    }

    ErrorCode checkLeader(int currentLeaderEpoch) {
        Leadership now = leadership;
        ErrorCode epoch = now.checkEpoch(currentLeaderEpoch);
        if (epoch != ErrorCode.NONE) {
            return epoch;
        }
        return now instanceof Leading ? ErrorCode.NONE : ErrorCode.NOT_LEADER_OR_FOLLOWER;
    }

    /// A follower whose epoch is deferred serves nothing. Clients take it for the leader, but its
    /// log end offset is about to change.
    ErrorCode checkAnyRole(int currentLeaderEpoch) {
        return pendingElection == null
                ? leadership.checkEpoch(currentLeaderEpoch)
                : checkLeader(currentLeaderEpoch);
    }

    /// See [Handover#isHolding].
    @SuppressWarnings("GuardedBy") // Reads one volatile field.
    boolean isHandingOver() {
        return leader.handover().isHolding();
    }

    /// See [FollowerHold#brokerId].
    @SuppressWarnings("GuardedBy") // Reads one volatile field.
    int slowFollower() {
        return leader.hold().brokerId();
    }

    boolean hasFollowerHold() {
        return slowFollower() >= 0;
    }

    /// Whether this broker has been the leader without interruption since `epoch`.
    @GuardedBy("lock")
    boolean hasLedSince(int epoch) {
        return isLeader() && epoch >= leaderSinceEpoch;
    }

    @GuardedBy("lock")
    boolean hasDeferredEpoch() {
        return pendingElection != null;
    }

    ErrorCode closeError() {
        return closeError;
    }

    ErrorCode logFailureError() {
        return closeError == ErrorCode.NONE ? ErrorCode.KAFKA_STORAGE_ERROR : closeError;
    }

    // --- Leadership ------------------------------------------------------------------------------

    /// The effect of a registration.
    enum Applied {
        /// It is older than the current state, and was ignored.
        STALE,
        /// A leader epoch of this broker began.
        EPOCH_BEGUN,
        /// Any other change, including a deferred epoch.
        UPDATED
    }

    /// See [Partition#apply].
    Applied apply(PartitionRegistration registration) {
        Completed completed = Completed.NOTHING;
        boolean begins = false;
        lock.lock();
        try {
            Leadership before = leadership;
            if (isStale(registration, before) || isOlderThanElection(registration)) {
                return Applied.STALE;
            }
            this.registration = registration;
            if (registration.leaderRecoveryState() == LeaderRecoveryState.RECOVERING) {
                hasSeenUncleanElection = true;
            } else if (registration.isr().contains(context.brokerId())) {
                hasSeenUncleanElection = false;
            }
            log.maintenance()
                    .retainTombstones(registration.isr().size() < registration.replicas().size());
            if (registration.leader() != context.brokerId()) {
                completed =
                        stepDown(
                                registration.leaderEpoch(),
                                registration.leader(),
                                ErrorCode.NOT_LEADER_OR_FOLLOWER);
            } else if (before instanceof Leading same
                    && same.epoch() == registration.leaderEpoch()) {
                Leading leading = leader.update(registration, same);
                transitionTo(leading);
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
        notifier.notifyCompleted(completed);
        notifier.wakeAll();
        return begins ? Applied.EPOCH_BEGUN : Applied.UPDATED;
    }

    /// Begins a leader epoch at the log end offset.
    @GuardedBy("lock")
    private Completed beginEpoch(PartitionRegistration registration) {
        Invariant.check(!writeLock.isHeld(), "a leader epoch begins during a write to %s", log);
        if (!isLeader()) {
            leaderSinceEpoch = registration.leaderEpoch();
            initialCopy.onComplete();
            ReplicaMoment.LEADERSHIP_TAKEN.reach();
        }
        log.assignEpoch(registration.leaderEpoch(), log.logEndOffset());
        Leading leading = leader.begin(registration, log);
        transitionTo(leading);
        return commit(leading);
    }

    /// Defers a leader epoch until the log write in progress finishes. If this broker is already
    /// the leader, it stays in its old epoch until then, as if the metadata had arrived later.
    @GuardedBy("lock")
    private void deferEpoch(PartitionRegistration registration) {
        pendingElection = registration;
        if (!isLeader()) {
            transitionTo(
                    new Following(registration.leaderEpoch(), PartitionRegistration.NO_LEADER));
            writeLock.wakeWaiters();
        }
    }

    /// Makes this broker a follower of `leaderId`.
    ///
    /// @param error the result for all waiters
    @GuardedBy("lock")
    private Completed stepDown(int epoch, int leaderId, ErrorCode error) {
        pendingElection = null;
        if (isLeader()) {
            ReplicaMoment.LEADERSHIP_LOST.reach();
        }
        leader.end();
        transitionTo(new Following(epoch, leaderId));
        writeLock.wakeWaiters();
        return delayed.failAll(error);
    }

    @GuardedBy("lock")
    private boolean isOlderThanElection(PartitionRegistration registration) {
        return pendingElection != null
                && registration.leaderEpoch() < pendingElection.leaderEpoch();
    }

    /// Whether a registration is older than the current state. This can happen because
    /// AlterPartition responses may be ahead of the metadata log.
    private static boolean isStale(PartitionRegistration registration, Leadership before) {
        return registration.leaderEpoch() < before.epoch()
                || (before instanceof Leading same
                        && registration.leaderEpoch() == same.epoch()
                        && registration.partitionEpoch() < same.partitionEpoch());
    }

    void close(ErrorCode error) {
        Completed completed;
        lock.lock();
        try {
            closeError = error;
            completed = stepDown(leadership.epoch(), PartitionRegistration.NO_LEADER, error);
        } finally {
            lock.unlock();
        }
        notifier.notifyCompleted(completed);
        notifier.wakeAll();
    }

    /// Publishes a new role or ISR. Callers have discarded stale metadata and responses, so only a
    /// bug can take an epoch back.
    @GuardedBy("lock")
    void transitionTo(Leadership next) {
        Invariant.check(
                next.mayReplace(leadership),
                "%s cannot change from %s to %s",
                topicPartition(),
                leadership,
                next);
        leadership = next;
    }

    // --- Writes ----------------------------------------------------------------------------------

    /// Releases the write lock, and begins the leader epoch that waited for it, if any.
    ///
    /// @return the tasks to run after the partition's lock is released
    @GuardedBy("lock")
    List<Runnable> endWrite() {
        List<Runnable> waiting = writeLock.release();
        PartitionRegistration won = pendingElection;
        if (won == null) {
            return waiting;
        }
        pendingElection = null;
        Completed completed = beginEpoch(won);
        List<Runnable> tasks = new ArrayList<>();
        tasks.add(() -> notifier.notifyCompleted(completed));
        tasks.add(notifier::wakeAll);
        tasks.addAll(waiting);
        return tasks;
    }

    /// Switches to the copy of the log in another directory.
    @GuardedBy("lock")
    void replaceLog(PartitionLog copy) {
        Invariant.check(
                writeLock.isHeldFor(Purpose.LOG_REPLACEMENT),
                "%s is replaced while it accepts writes",
                log);
        copy.maintenance().copyLateChangesFrom(log);
        log = copy;
    }

    /// Waits while the log is being replaced, unless its directory has failed.
    @GuardedBy("lock")
    void awaitReplacement() {
        while (writeLock.isHeldFor(Purpose.LOG_REPLACEMENT) && log.failure() == null) {
            ResidentReads.checkMayBlock();
            LoopGuard.checkBlocking("waits for the move of", topicPartition());
            writeLock.await();
        }
    }

    // --- Watermarks ------------------------------------------------------------------------------

    /// Returns the leader's log end offset, excluding any append in progress.
    @GuardedBy("lock")
    long leaderEnd() {
        return writeLock.isHeld() ? writeLock.endOffsetBefore() : log.logEndOffset();
    }

    /// Advances the high watermark.
    @GuardedBy("lock")
    Completed commit(Leading leading) {
        return commitUpTo(leaderEnd(), leading);
    }

    @GuardedBy("lock")
    Completed commitUpTo(long leaderEnd, Leading leading) {
        if (leaderEnd < leading.startOffset()) {
            throw new BrokenInvariantException(log + " was truncated while " + leading);
        }
        leader.commit(leading, log, leaderEnd);
        Completed committed = delayed.onCommit(log, PartitionLeader.commitResult(leading, log));
        return delayed.awaitsHandover()
                ? committed.with(delayed.onRelease(leader.handover().release(log)))
                : committed;
    }

    /// Wakes all readers, because a repair has changed what they can read by an unknown amount.
    void onRepaired() {
        lock.lock();
        try {
            delayed.onRepaired(log.lastStableOffset());
        } finally {
            lock.unlock();
        }
        notifier.notifyRepaired();
    }

    /// Removes and returns the DeleteRecords waiters whose offset all live replicas have reached.
    @GuardedBy("lock")
    List<CommitWaiter> completedDeletions() {
        return delayed.awaitsDeletion() ? delayed.onDeletion(durableLowWatermark()) : List.of();
    }

    /// Followers report only durable log start offsets.
    @GuardedBy("lock")
    long durableLowWatermark() {
        return Math.min(leader.lowWatermark(log), log.durableStartOffset());
    }
}
