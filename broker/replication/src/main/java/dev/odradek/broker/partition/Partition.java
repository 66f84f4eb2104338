package dev.odradek.broker.partition;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.disk.ResidentReads;
import dev.odradek.base.task.LoopGuard;
import dev.odradek.broker.partition.DelayedOperations.Completed;
import dev.odradek.broker.partition.IsrProposals.Answer;
import dev.odradek.broker.partition.IsrProposals.Proposal;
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
import dev.odradek.log.producer.ProducerRefusal;
import dev.odradek.log.producer.VerificationGuard;
import dev.odradek.log.producer.VerificationStart;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import io.netty.buffer.ByteBuf;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A partition with a replica on this broker: its log, who leads it, and who waits for it.
///
/// ```
///             controller names this broker
///   Following ------------------------------> Leading
///             <------------------------------
///             controller names another, or none
/// ```
///
/// The partition's lock is never held during I/O, so any thread may take it. Whoever changes the
/// log holds the [WriteLock] instead, which it acquires only in the role that the change belongs
/// to. The leadership may change during such a write:
///
/// | change | at once | when the write has returned |
/// | --- | --- | --- |
/// | to follower | waiters and waiting writers fail | the write is not acknowledged; fetching begins ([#whenWritten]) |
/// | to leader | the old leader is no longer followed | the epoch begins at the log's end |
/// | to a new epoch of this leader | nothing | the epoch begins at the log's end |
@OwnedBy("its own lock")
public final class Partition {
    /// Whoever leads now may append.
    public static final int ANY_EPOCH = -1;

    private final ReplicaContext context;
    private final TopicMeters meters;
    private final ReentrantLock lock = new ReentrantLock();
    private final WriteLock writeLock = new WriteLock(lock);
    // Another one after a move to another log directory; changed under the lock.
    private volatile PartitionLog log;
    private final DelayedOperations delayed = new DelayedOperations();
    private final PartitionLeader leader;
    private volatile Leadership leadership =
            new Leadership.Following(-1, PartitionRegistration.NO_LEADER);
    // As the controller decided last, which is in the cluster's image anyway; null before.
    private volatile @Nullable PartitionRegistration decided;
    // An election of this broker that waits for the write in progress.
    private @Nullable PartitionRegistration election;
    // The first epoch that this broker has led since it last followed.
    private int leadsSinceEpoch;

    public Partition(ReplicaContext context, PartitionLog log) {
        this.context = context;
        this.meters = context.meters().topic(log.topicPartition().topic());
        this.log = log;
        this.leader = new PartitionLeader(context);
        log.onSettled(this::onSettled);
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

    /// What its topic counts.
    public TopicMeters meters() {
        return meters;
    }

    /// Reads from the log. Where it has just moved to another log directory the read is made again
    /// there.
    ///
    /// @throws LogFailureException when the log cannot be read
    /// @throws dev.odradek.base.disk.NotResidentException when the read would have to wait for the
    ///   move, and the caller must not wait for a disk
    public <T extends @Nullable Object> T read(Function<PartitionLog, T> read) {
        PartitionLog used = log;
        try {
            return read.apply(used);
        } catch (LogFailureException e) {
            PartitionLog now = logAfterExchange();
            if (now.equals(used)) {
                throw e;
            }
            return read.apply(now);
        }
    }

    /// The log acts on other settings from now on.
    public void reconfigure(LogConfig config) {
        lock.lock();
        try {
            log.reconfigure(config);
        } finally {
            lock.unlock();
        }
    }

    private PartitionLog logAfterExchange() {
        lock.lock();
        try {
            awaitExchange();
            return log;
        } finally {
            lock.unlock();
        }
    }

    /// Waits while the log is exchanged, unless its directory has failed; the caller holds the
    /// lock.
    private void awaitExchange() {
        while (writeLock.isHeldFor(Purpose.EXCHANGE) && log.failure() == null) {
            ResidentReads.checkWaiting();
            LoopGuard.checkBlocking("waits for the move of", topicPartition());
            writeLock.await();
        }
    }

    /// Another log takes the place of this one, with the same records. Nothing is appended
    /// meanwhile.
    ///
    /// @param swap gives the other one; null when there is none, and all stays
    /// @return whether there was one
    public boolean exchange(Supplier<@Nullable PartitionLog> swap) {
        LoopGuard.checkBlocking("takes a write lock of", topicPartition());
        lock.lock();
        try {
            while (writeLock.isHeld()) {
                writeLock.await();
            }
            writeLock.acquire(Purpose.EXCHANGE, log.logEndOffset());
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
                    other.upkeep().takeOverLateChanges(log);
                    other.onSettled(this::onSettled);
                    log = other;
                }
            } finally {
                endWriteAndUnlock(Completed.NOTHING);
            }
        }
        if (other != null) {
            // All that waited for a flush of the old one is durable.
            onSettled();
        }
        return other != null;
    }

    /// Releases the write lock, begins the epoch that waited for it, releases the partition's lock,
    /// and then notifies.
    ///
    /// @param byWrite the waiters that the write has completed
    private void endWriteAndUnlock(Completed byWrite) {
        List<Runnable> tasks;
        Completed byElection = null;
        try {
            tasks = writeLock.release();
            PartitionRegistration won = election;
            if (won != null) {
                election = null;
                byElection = beginEpoch(won);
            }
        } finally {
            lock.unlock();
        }
        delayed.tell(byWrite);
        if (byElection != null) {
            delayed.tell(byElection);
            delayed.tellChange();
        }
        if (!tasks.isEmpty()) {
            tasks.forEach(Runnable::run);
        }
    }

    /// Runs `task` when the write in progress has returned, on the writer's thread. A follower must
    /// not report its position before: a write of an earlier epoch may still change it.
    ///
    /// @param task does not block or throw
    /// @return false when no write is in progress, and `task` is not run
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

    /// As [#whenWritten], but only if a leader epoch of this broker waits for that write.
    public boolean whenEpochBegins(Runnable task) {
        lock.lock();
        try {
            return election != null && whenWritten(task);
        } finally {
            lock.unlock();
        }
    }

    /// What this broker is to the partition now.
    public Leadership leadership() {
        return leadership;
    }

    /// Whether this broker leads.
    public boolean isLed() {
        return leadership instanceof Leadership.Leading;
    }

    /// Whether a reassignment is under way.
    public boolean isReassigning() {
        PartitionRegistration known = decided;
        return known != null && known.isReassigning();
    }

    /// Whether a reassignment is about to make that broker a replica.
    public boolean isAdding(int brokerId) {
        PartitionRegistration known = decided;
        return known != null
                && !known.addingReplicas().isEmpty()
                && known.addingReplicas().contains(brokerId);
    }

    /// Why a client that believes in `currentLeaderEpoch` cannot be served here; NONE when it can
    /// (KIP-320).
    ///
    /// @param currentLeaderEpoch -1 when the client does not say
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

    /// As [#checkLeader], and with `anyReplica` a follower may serve, too.
    public ErrorCode checkReplica(int currentLeaderEpoch, boolean anyReplica) {
        return anyReplica
                ? leadership.checkEpoch(currentLeaderEpoch)
                : checkLeader(currentLeaderEpoch);
    }

    /// Appends one validated batch as the leader, and commits it if nobody else has to have it.
    /// What coordinators append is counted here, what producers send by [BatchAppender]. It waits
    /// for the disk, so the owner of an event loop must not call it.
    ///
    /// @param batch its base offset and leader epoch are filled in in place; not retained
    /// @param acksAll whether fewer in-sync replicas than `min.insync.replicas` are a refusal
    public AppendOutcome append(ByteBuf batch, AppendOrigin origin, boolean acksAll) {
        return append(batch, origin, acksAll, ANY_EPOCH, VerificationGuard.NONE, 0);
    }

    /// As [#append(ByteBuf, AppendOrigin, boolean)], and refuses with NOT_LEADER_OR_FOLLOWER when
    /// the leader epoch is not `leaderEpoch` any more.
    ///
    /// @param leaderEpoch the epoch in which the writer was told to lead, or [#ANY_EPOCH]
    /// @param guard from [#startVerification], for the first batch of a transaction
    /// @param transactionVersion of the coordinator's protocol, for markers; else 0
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
        boolean stillLeads;
        try {
            outcome = log.appendAsLeader(batch, epoch, origin, guard, transactionVersion);
        } catch (LogFailureException e) {
            outcome = new Rejected(ErrorCode.KAFKA_STORAGE_ERROR, e.toString());
        } finally {
            stillLeads = endAppend(outcome instanceof Appended ? sizeBytes : 0);
        }
        if (!stillLeads && !(outcome instanceof Rejected)) {
            return epochOver(epoch);
        }
        if (outcome instanceof Appended appended) {
            delayed.tellAppended(sizeBytes);
            if (origin != AppendOrigin.CLIENT) {
                meters.taken(
                        appended.lastOffset() - appended.baseOffset() + 1,
                        sizeBytes,
                        context.clock().nanoTime());
            }
        }
        return outcome;
    }

    /// Why an append is rejected now; null when it is not.
    private @Nullable Rejected checkAppend(boolean acksAll, int leaderEpoch) {
        if (!(leadership instanceof Leadership.Leading leading)) {
            return new Rejected(
                    ErrorCode.NOT_LEADER_OR_FOLLOWER, topicPartition() + " is not led here");
        }
        if (leaderEpoch != ANY_EPOCH && leaderEpoch != leading.epoch()) {
            return epochOver(leaderEpoch);
        }
        if (acksAll && PartitionLeader.isUnderMinInsync(leading, log)) {
            return new Rejected(
                    ErrorCode.NOT_ENOUGH_REPLICAS,
                    "%s has %d in-sync replicas, %d are needed"
                            .formatted(
                                    topicPartition(),
                                    leading.isr().size(),
                                    PartitionLeader.minInsync(leading, log)));
        }
        return null;
    }

    private Rejected epochOver(int epoch) {
        return new Rejected(
                ErrorCode.NOT_LEADER_OR_FOLLOWER,
                "epoch %d of %s is over".formatted(epoch, topicPartition()));
    }

    /// Commits what the leader's append allows, and releases the write lock.
    ///
    /// @param sizeBytes 0 when nothing was appended
    /// @return whether this broker still leads; no epoch begins during a write, so it is the same
    private boolean endAppend(int sizeBytes) {
        Completed completed = Completed.NOTHING;
        lock.lock();
        try {
            if (!(leadership instanceof Leadership.Leading leading)) {
                return false;
            }
            if (sizeBytes > 0) {
                leader.onAppend(writeLock.endOffsetBefore());
                delayed.onArrival(sizeBytes);
                completed = commitUpTo(log.logEndOffset(), leading);
            }
            return true;
        } finally {
            endWriteAndUnlock(completed);
        }
    }

    /// Begins the verification of a transaction, before its coordinator is asked; as
    /// [PartitionLog#startVerification].
    public VerificationStart startVerification(
            long producerId, short epoch, int sequence, boolean epochBumps) {
        lock.lock();
        try {
            return leadership instanceof Leadership.Leading
                    ? log.startVerification(producerId, epoch, sequence, epochBumps)
                    : new VerificationStart.Refused(
                            new ProducerRefusal(
                                    ErrorCode.NOT_LEADER_OR_FOLLOWER,
                                    topicPartition() + " is not led here"));
        } finally {
            lock.unlock();
        }
    }

    /// The leader's log end offset without an append in progress; the caller holds the lock.
    private long leaderEnd() {
        return writeLock.isHeld() ? writeLock.endOffsetBefore() : log.logEndOffset();
    }

    /// Moves the high watermark; the caller holds the lock.
    private Completed commit(Leadership.Leading leading) {
        return commitUpTo(leaderEnd(), leading);
    }

    private Completed commitUpTo(long leaderEnd, Leadership.Leading leading) {
        long before = log.highWatermark();
        leader.commit(leading, log, leaderEnd);
        return delayed.onCommit(before, log.offsets(), PartitionLeader.committed(leading, log));
    }

    /// Tells `waiter` once the high watermark has reached `endOffset`, at once when it has already;
    /// an error when this broker stops leading before.
    ///
    /// @param endOffset the offset after the last record waited for
    public void whenCommitted(long endOffset, CommitWaiter waiter) {
        whenCommitted(endOffset, leadership.epoch(), waiter);
    }

    /// As [#whenCommitted(long, CommitWaiter)], and an error when this broker has followed another
    /// since the append: other records may have those offsets by now.
    ///
    /// @param leaderEpoch of this partition, read before the append
    public void whenCommitted(long endOffset, int leaderEpoch, CommitWaiter waiter) {
        ErrorCode decided = ErrorCode.NONE;
        lock.lock();
        try {
            if (!(leadership instanceof Leadership.Leading leading)
                    || leaderEpoch < leadsSinceEpoch) {
                decided = ErrorCode.NOT_LEADER_OR_FOLLOWER;
            } else if (log.highWatermark() < endOffset) {
                delayed.awaitCommit(endOffset, waiter);
                return;
            } else {
                decided = PartitionLeader.committed(leading, log);
            }
        } finally {
            lock.unlock();
        }
        waiter.onDecided(decided);
    }

    /// Tells `waiter` once the records below `endOffset`, appended here, are as durable on this
    /// broker as `flush.messages` asks for; at once when they are.
    ///
    /// @param endOffset the offset after the last record waited for
    /// @return false when there is nothing to wait for, and nobody is told
    public boolean whenFlushed(long endOffset, CommitWaiter waiter) {
        if (!log.awaitsFlush(endOffset)) {
            return false;
        }
        lock.lock();
        try {
            if (log.failure() == null && log.awaitsFlush(endOffset)) {
                delayed.awaitFlush(endOffset, waiter);
                return true;
            }
        } finally {
            lock.unlock();
        }
        waiter.onDecided(log.failure() == null ? ErrorCode.NONE : ErrorCode.KAFKA_STORAGE_ERROR);
        return true;
    }

    /// The log has made durable what waited for it, or cannot.
    private void onSettled() {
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
        delayed.tell(flushed);
        delayed.tell(completed);
    }

    /// A producer's time is up, and its records are not acknowledged.
    public void onExpired() {
        context.meters().onExpiredProduce(topicPartition());
    }

    /// Forgets a waiter, which has given up.
    public void forget(CommitWaiter waiter) {
        lock.lock();
        try {
            delayed.forget(waiter);
        } finally {
            lock.unlock();
        }
    }

    /// From now on `listener` hears of what is committed, and of changes, until [#unwatch].
    public void watch(PartitionListener listener) {
        delayed.watch(listener, ReadBound.HIGH_WATERMARK);
    }

    /// As [#watch(PartitionListener)], for who reads up to `bound`: at the log's end, of what is
    /// appended instead of what is committed.
    public void watch(PartitionListener listener, ReadBound bound) {
        delayed.watch(listener, bound);
    }

    public void unwatch(PartitionListener listener) {
        delayed.unwatch(listener);
    }

    /// Takes over what the controller decided about the partition. A decision older than what is
    /// known is ignored. Does not wait for a write in progress: an epoch of this broker begins when
    /// that has returned ([#whenEpochBegins]).
    ///
    /// @return whether this broker began to lead, or leads in a new epoch
    public boolean apply(PartitionRegistration registration) {
        Completed completed = Completed.NOTHING;
        boolean begins = false;
        lock.lock();
        try {
            Leadership before = leadership;
            if (isOld(registration, before) || isOlderThanElection(registration)) {
                return false;
            }
            decided = registration;
            if (registration.leader() != context.brokerId()) {
                completed =
                        stepDown(
                                registration.leaderEpoch(),
                                registration.leader(),
                                ErrorCode.NOT_LEADER_OR_FOLLOWER);
            } else if (before instanceof Leadership.Leading same
                    && same.epoch() == registration.leaderEpoch()) {
                Leadership.Leading leading = leader.adapt(registration, same);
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
        delayed.tell(completed);
        delayed.tellChange();
        return begins;
    }

    /// Begins to lead at the log's end; the caller holds the lock, and no write is in progress.
    private Completed beginEpoch(PartitionRegistration registration) {
        if (!isLed()) {
            leadsSinceEpoch = registration.leaderEpoch();
        }
        log.assignEpoch(registration.leaderEpoch(), log.logEndOffset());
        Leadership.Leading leading = leader.begin(registration, log.logEndOffset());
        leadership = leading;
        return commit(leading);
    }

    /// A leader stays in its old epoch meanwhile, as it would if the metadata had come later.
    private void deferEpoch(PartitionRegistration registration) {
        election = registration;
        if (!isLed()) {
            leadership =
                    new Leadership.Following(
                            registration.leaderEpoch(), PartitionRegistration.NO_LEADER);
            writeLock.wakeWaiters();
        }
    }

    /// Follows `leaderId` from now on; the caller holds the lock.
    ///
    /// @param error for all waiters
    private Completed stepDown(int epoch, int leaderId, ErrorCode error) {
        election = null;
        leader.end();
        leadership = new Leadership.Following(epoch, leaderId);
        writeLock.wakeWaiters();
        return delayed.failAll(error);
    }

    private boolean isOlderThanElection(PartitionRegistration registration) {
        return election != null && registration.leaderEpoch() < election.leaderEpoch();
    }

    /// The controller's answers to this leader may be ahead of the metadata log.
    private static boolean isOld(PartitionRegistration decided, Leadership before) {
        return decided.leaderEpoch() < before.epoch()
                || (before instanceof Leadership.Leading same
                        && decided.leaderEpoch() == same.epoch()
                        && decided.partitionEpoch() < same.partitionEpoch());
    }

    /// Ends it: the topic is deleted, or its directory is gone. Who waits is told `error`.
    public void close(ErrorCode error) {
        Completed completed;
        lock.lock();
        try {
            completed = stepDown(leadership.epoch(), PartitionRegistration.NO_LEADER, error);
        } finally {
            lock.unlock();
        }
        delayed.tell(completed);
        delayed.tellChange();
    }

    // --- as the leader ---------------------------------------------------------------------------

    /// A follower has all up to where it fetches from: takes note, which may commit records and
    /// bring it into the in-sync set. What it has must have been compared by epochs before.
    ///
    /// @return why it is refused; NONE when it is not
    public ErrorCode onFollowerFetch(FollowerFetch fetch) {
        List<CommitWaiter> deleted;
        Completed completed;
        Change change;
        lock.lock();
        try {
            ErrorCode refused = checkLeader(fetch.currentLeaderEpoch());
            if (refused != ErrorCode.NONE || !(leadership instanceof Leadership.Leading leading)) {
                return refused;
            }
            refused = leader.onFetch(fetch, log);
            if (refused != ErrorCode.NONE) {
                return refused;
            }
            deleted = deletedEverywhere();
            change = leader.expand(leading, log);
            completed = commit(leading, change);
        } finally {
            lock.unlock();
        }
        OffsetWaiters.tell(deleted, ErrorCode.NONE);
        delayed.tell(completed);
        propose(change);
        return ErrorCode.NONE;
    }

    /// Looks over the followers, where this broker leads: who has fallen behind, and, as other
    /// brokers come and go, who may join and who needs no waiting for.
    public void reviewFollowers() {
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
            deleted = deletedEverywhere();
            change = leader.expand(leading, log);
            if (change == null) {
                change = leader.shrink(leading, log, leaderEnd());
            }
            completed = commit(leading, change);
        } finally {
            lock.unlock();
        }
        OffsetWaiters.tell(deleted, ErrorCode.NONE);
        delayed.tell(completed);
        propose(change);
    }

    /// Who waits for a deletion that is done; the caller holds the lock.
    private List<CommitWaiter> deletedEverywhere() {
        return delayed.awaitsDeletion() ? delayed.onDeletion(leader.lowWatermark(log)) : List.of();
    }

    /// As [#commit(Leadership.Leading)]; what `change` may bring about counts from now on.
    private Completed commit(Leadership.Leading leading, @Nullable Change change) {
        if (change == null) {
            return commit(leading);
        }
        leadership = change.leading();
        return commit(change.leading());
    }

    /// Asks the controller for another in-sync set; without the lock.
    private void propose(@Nullable Change change) {
        if (change != null) {
            Proposal proposal = change.proposal();
            context.proposals()
                    .propose(
                            proposal,
                            answer -> {
                                context.meters().onIsrAnswer(change.leading(), answer);
                                onAnswer(proposal, answer);
                            });
        }
    }

    private void onAnswer(Proposal proposal, Answer answer) {
        Completed completed = Completed.NOTHING;
        Change next = null;
        lock.lock();
        try {
            if (!(leadership instanceof Leadership.Leading leading)) {
                return;
            }
            Leadership.Leading decided = leader.onAnswer(proposal, answer, leading, log);
            if (decided != null) {
                leadership = decided;
                next = answer.error() == ErrorCode.NONE ? leader.expand(decided, log) : null;
                completed = commit(decided, next);
            } else if (leader.isAsked(proposal) && !leader.isOpen()) {
                next = new Change(proposal, leading);
            }
        } finally {
            lock.unlock();
        }
        delayed.tell(completed);
        propose(next);
    }

    /// The in-sync followers from which a consumer may read at `offset`, the furthest first; empty
    /// where this broker does not lead.
    public List<Integer> inSyncFollowersAt(long offset) {
        lock.lock();
        try {
            return leadership instanceof Leadership.Leading leading
                    ? leader.holding(leading, offset)
                    : List.of();
        } finally {
            lock.unlock();
        }
    }

    /// Deletes the records below `offset`, and tells `waiter` once no replica that is alive has
    /// them. It waits while the log is exchanged, but not for an append.
    ///
    /// @return an error, of which `waiter` is not told; NONE otherwise
    public ErrorCode deleteRecordsBefore(long offset, CommitWaiter waiter) {
        boolean waits = false;
        lock.lock();
        try {
            awaitExchange();
            if (!(leadership instanceof Leadership.Leading)) {
                return ErrorCode.NOT_LEADER_OR_FOLLOWER;
            }
            ErrorCode error = log.deleteRecordsBefore(offset);
            if (error != ErrorCode.NONE) {
                return error;
            }
            if (leader.lowWatermark(log) < offset) {
                delayed.awaitDeletion(offset, waiter);
                waits = true;
            }
        } finally {
            lock.unlock();
        }
        if (waits) {
            // Followers that wait for records are told at once.
            delayed.tellFollowers();
        } else {
            waiter.onDecided(ErrorCode.NONE);
        }
        return ErrorCode.NONE;
    }

    /// The greatest offset below which no replica that is alive has records, as the leader knows.
    public long lowWatermark() {
        lock.lock();
        try {
            return leader.lowWatermark(log);
        } finally {
            lock.unlock();
        }
    }

    // --- as a follower ---------------------------------------------------------------------------

    /// Changes the log as its follower does, if this broker still follows in `leaderEpoch`. Where
    /// nobody leads there is nobody to follow. It waits for the disk, so the owner of an event loop
    /// must not call it.
    ///
    /// @param sizeBytes about how much the change brings
    /// @return null when the epoch is over
    /// @throws LogFailureException when the log cannot be changed
    public <T extends @Nullable Object> @Nullable T follow(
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
                    delayed.onArrival(sizeBytes);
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
