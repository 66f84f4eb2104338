package dev.odradek.broker.partition;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.odradek.base.check.BrokenInvariantException;
import dev.odradek.base.task.LoopGuard;
import dev.odradek.broker.partition.DelayedOperations.Completed;
import dev.odradek.broker.partition.Leadership.Following;
import dev.odradek.broker.partition.Leadership.Leading;
import dev.odradek.broker.partition.WriteLock.Purpose;
import dev.odradek.log.AppendOutcome;
import dev.odradek.log.AppendOutcome.Appended;
import dev.odradek.log.AppendOutcome.Rejected;
import dev.odradek.log.LogConfig;
import dev.odradek.log.LogFailureException;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.producer.AppendOrigin;
import dev.odradek.log.producer.ProducerStateError;
import dev.odradek.log.producer.VerificationGuard;
import dev.odradek.log.producer.VerificationStart;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.metadata.TopicMirror;
import dev.odradek.wire.CopyWrite;
import dev.odradek.wire.ErrorCode;
import io.netty.buffer.ByteBuf;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Writes to a partition's log: as the leader, as a follower, or to replace it with its copy.
///
/// Each write has three steps. Under the partition's lock, it checks the broker's role and acquires
/// the [WriteLock]. It then does its I/O without the partition's lock. Finally it takes that lock
/// again to publish the result ([#endWrite]).
final class PartitionWriter {
    private final PartitionState state;
    private final TopicMeters meters;
    private final FollowerDelays.Source delays;
    private volatile PartitionTraffic traffic = PartitionTraffic.UNCOUNTED;
    // Changed under the partition's lock. Null unless the topic is a mirror.
    private volatile @Nullable TopicMirror mirror;

    // The partition's leader epoch in the image that `mirror` is from.
    @GuardedBy("state.lock")
    private int mirrorEpoch;

    // The monotonic time at which a copier last appended or changed `mirror`.
    private volatile long copierActiveMs;

    PartitionWriter(PartitionState state, TopicMeters meters, FollowerDelays.Source delays) {
        this.state = state;
        this.meters = meters;
        this.delays = delays;
    }

    PartitionTraffic traffic() {
        return traffic;
    }

    void countTrafficIn(PartitionTraffic counters) {
        traffic = counters;
    }

    AppendOutcome append(
            ByteBuf batch,
            AppendOrigin origin,
            boolean acksAll,
            int leaderEpoch,
            VerificationGuard guard,
            int transactionVersion) {
        LoopGuard.checkBlocking("takes a write lock of", state.topicPartition());
        int sizeBytes = batch.readableBytes();
        int epoch;
        state.lock.lock();
        try {
            Rejected rejected = awaitTurn(acksAll, leaderEpoch);
            if (rejected == null) {
                rejected = checkWritable(origin);
            }
            if (rejected != null) {
                return rejected;
            }
            epoch = state.leadership().epoch();
            state.writeLock.acquire(Purpose.APPEND, state.log());
        } finally {
            state.lock.unlock();
        }
        AppendOutcome outcome = null;
        boolean isStillLeader;
        try {
            outcome = state.log().appendAsLeader(batch, epoch, origin, guard, transactionVersion);
        } catch (LogFailureException e) {
            outcome = new Rejected(state.logFailureError(), e.toString());
        } finally {
            isStillLeader = endWrite(Purpose.APPEND, outcome instanceof Appended ? sizeBytes : 0);
        }
        if (!isStillLeader && !(outcome instanceof Rejected)) {
            return epochEnded(epoch);
        }
        if (outcome instanceof Appended appended) {
            notifyAppended(appended.baseOffset(), sizeBytes);
            if (origin != AppendOrigin.CLIENT) {
                meters.recordAppend(
                        appended.lastOffset() - appended.baseOffset() + 1,
                        sizeBytes,
                        state.context.clock().nanoTime());
            }
        }
        return outcome;
    }

    /// See [Partition#copy].
    CopyResult copy(ByteBuf records, @Nullable CopyWrite expected, boolean areRecordsChecked) {
        LoopGuard.checkBlocking("takes a write lock of", state.topicPartition());
        CopyWrite position;
        state.lock.lock();
        try {
            Rejected rejected = awaitTurn(true, Partition.ANY_EPOCH);
            if (rejected != null) {
                return CopyResult.failed(rejected);
            }
            position = new CopyWrite(state.leadership().epoch(), state.log().logEndOffset());
            CopyResult checked = checkCopy(position, records.isReadable() ? expected : position);
            if (checked.error() != ErrorCode.NONE || !records.isReadable()) {
                return checked;
            }
            state.writeLock.acquire(Purpose.APPEND, state.log());
        } finally {
            state.lock.unlock();
        }
        return appendCopy(new CopiedBatches(records, areRecordsChecked), position);
    }

    @GuardedBy("state.lock")
    private CopyResult checkCopy(CopyWrite position, @Nullable CopyWrite expected) {
        TopicMirror current = mirror;
        if (current == null) {
            return new CopyResult(CopyWrite.NOT_COPYING, "The topic is not a mirror", position);
        }
        if (position.leaderEpoch() < mirrorEpoch) {
            // An image's configs are applied before its leaders. The successor may still be
            // copying.
            return CopyResult.failed(epochEnded(position.leaderEpoch()));
        }
        return switch (current.stage()) {
            case COPYING ->
                    new CopyResult(
                            position.equals(expected) ? ErrorCode.NONE : CopyWrite.WRONG_POSITION,
                            null,
                            position);
            case HALTED ->
                    new CopyResult(
                            CopyWrite.NOT_COPYING,
                            "The mirror has halted: " + current.haltReason(),
                            position);
            // Until it fetches, a follower may have more records from an earlier leader. Its
            // election would bring them back after the stop.
            case CLOSING ->
                    state.leadership() instanceof Leading leading
                                    && state.leader.hasIsrFetched(leading)
                            ? new CopyResult(
                                    CopyWrite.CLOSED, "The mirror is being stopped", position)
                            : new CopyResult(
                                    ErrorCode.NOT_ENOUGH_REPLICAS,
                                    "An in-sync replica has not fetched from this leader yet",
                                    null);
        };
    }

    /// Appends copied batches, and releases the write lock.
    private CopyResult appendCopy(CopiedBatches batches, CopyWrite from) {
        Rejected rejected;
        long endOffset;
        int sizeBytes;
        boolean isStillLeader;
        try {
            rejected = batches.appendTo(state.log(), from.leaderEpoch());
        } catch (LogFailureException e) {
            rejected = new Rejected(state.logFailureError(), e.toString());
        } finally {
            endOffset = state.log().logEndOffset();
            // An append can fail after its batches have become part of the log.
            sizeBytes = endOffset > from.endOffset() ? Math.max(1, batches.sizeBytes()) : 0;
            isStillLeader = endWrite(Purpose.APPEND, sizeBytes);
        }
        if (!isStillLeader) {
            return CopyResult.failed(epochEnded(from.leaderEpoch()));
        }
        if (sizeBytes > 0) {
            notifyAppended(from.endOffset(), sizeBytes);
        }
        if (rejected != null) {
            return CopyResult.failed(rejected);
        }
        copierActiveMs = state.context.clock().monotonicMs();
        meters.recordAppend(batches.recordCount(), sizeBytes, state.context.clock().nanoTime());
        var position = new CopyWrite(from.leaderEpoch(), endOffset);
        return batches.isComplete()
                ? new CopyResult(ErrorCode.NONE, null, position)
                : new CopyResult(
                        CopyWrite.PARTIAL,
                        "The write has reached a limit. Continue at offset " + endOffset,
                        position);
    }

    private void notifyAppended(long fromOffset, int sizeBytes) {
        boolean hasRolled = state.log().hasRolledBetween(fromOffset, Long.MAX_VALUE);
        state.notifier.notifyAppended(hasRolled ? PartitionListener.UNKNOWN_BYTES : sizeBytes);
    }

    /// Waits until the write lock is free, unless there is a reason to reject the append.
    @GuardedBy("state.lock")
    private @Nullable Rejected awaitTurn(boolean acksAll, int leaderEpoch) {
        Rejected rejected;
        while ((rejected = checkAppend(acksAll, leaderEpoch)) == null && state.writeLock.isHeld()) {
            state.writeLock.await();
        }
        return rejected;
    }

    /// Rejects an ordinary append to a mirror, except for the markers with which a stop aborts
    /// transactions.
    private @Nullable Rejected checkWritable(AppendOrigin origin) {
        TopicMirror current = mirror;
        return current == null
                        || (origin == AppendOrigin.COORDINATOR
                                && current.stage() == TopicMirror.Stage.CLOSING)
                ? null
                : new Rejected(
                        ErrorCode.POLICY_VIOLATION,
                        current.readOnlyMessage(state.topicPartition().topic()));
    }

    /// Returns the reason to reject an append now, or null if it is allowed.
    @GuardedBy("state.lock")
    private @Nullable Rejected checkAppend(boolean acksAll, int leaderEpoch) {
        if (!(state.leadership() instanceof Leading leading)) {
            return new Rejected(
                    ErrorCode.NOT_LEADER_OR_FOLLOWER,
                    "This broker is not the leader of " + state.topicPartition());
        }
        if (leaderEpoch != Partition.ANY_EPOCH && leaderEpoch != leading.epoch()) {
            return epochEnded(leaderEpoch);
        }
        if (acksAll && PartitionLeader.isUnderMinInsync(leading, state.log())) {
            return new Rejected(
                    ErrorCode.NOT_ENOUGH_REPLICAS,
                    "The ISR of %s has %d replicas, but min.insync.replicas requires %d"
                            .formatted(
                                    state.topicPartition(),
                                    leading.isr().size(),
                                    PartitionLeader.minInsync(leading, state.log())));
        }
        return null;
    }

    private Rejected epochEnded(int epoch) {
        return new Rejected(
                ErrorCode.NOT_LEADER_OR_FOLLOWER,
                "Leader epoch %d of %s has ended".formatted(epoch, state.topicPartition()));
    }

    VerificationStart startVerification(
            long producerId, short epoch, int sequence, boolean epochBumps) {
        state.lock.lock();
        try {
            return state.leadership() instanceof Leading
                    ? state.log().startVerification(producerId, epoch, sequence, epochBumps)
                    : new VerificationStart.Rejected(
                            new ProducerStateError(
                                    ErrorCode.NOT_LEADER_OR_FOLLOWER,
                                    "This broker is not the leader of " + state.topicPartition()));
        } finally {
            state.lock.unlock();
        }
    }

    <T extends @Nullable Object> @Nullable T writeAsFollower(
            int leaderEpoch, int sizeBytes, Function<PartitionLog, T> change) {
        LoopGuard.checkBlocking("takes a write lock of", state.topicPartition());
        state.lock.lock();
        try {
            while (follows(leaderEpoch) && state.writeLock.isHeld()) {
                state.writeLock.await();
            }
            if (!follows(leaderEpoch)) {
                return null;
            }
            state.writeLock.acquire(Purpose.REPLICATION, state.log());
        } finally {
            state.lock.unlock();
        }
        try {
            return change.apply(state.log());
        } finally {
            endWrite(Purpose.REPLICATION, sizeBytes);
        }
    }

    @GuardedBy("state.lock")
    private boolean follows(int leaderEpoch) {
        return state.leadership() instanceof Following(int epoch, int leaderId)
                && epoch == leaderEpoch
                && leaderId != PartitionRegistration.NO_LEADER;
    }

    boolean replaceLog(Supplier<@Nullable PartitionLog> swap) {
        LoopGuard.checkBlocking("takes a write lock of", state.topicPartition());
        state.lock.lock();
        try {
            while (state.writeLock.isHeld()) {
                state.writeLock.await();
            }
            state.writeLock.acquire(Purpose.LOG_REPLACEMENT, state.log());
        } finally {
            state.lock.unlock();
        }
        try {
            PartitionLog copy = swap.get();
            if (copy != null) {
                switchTo(copy);
            }
            return copy != null;
        } finally {
            endWrite(Purpose.LOG_REPLACEMENT, 0);
        }
    }

    private void switchTo(PartitionLog copy) {
        state.lock.lock();
        try {
            state.replaceLog(copy);
        } finally {
            state.lock.unlock();
        }
    }

    PartitionLog logAfterReplacement() {
        state.lock.lock();
        try {
            state.awaitReplacement();
            return state.log();
        } finally {
            state.lock.unlock();
        }
    }

    @Nullable TopicMirror mirror() {
        return mirror;
    }

    long copierIdleMs() {
        return state.context.clock().monotonicMs() - copierActiveMs;
    }

    void applyMirror(@Nullable TopicMirror next, int leaderEpoch) {
        state.lock.lock();
        try {
            if (!Objects.equals(mirror, next)) {
                copierActiveMs = state.context.clock().monotonicMs();
            }
            mirror = next;
            mirrorEpoch = leaderEpoch;
        } finally {
            state.lock.unlock();
        }
    }

    void reconfigure(LogConfig config) {
        state.lock.lock();
        try {
            state.log().reconfigure(config);
        } finally {
            state.lock.unlock();
        }
    }

    /// Publishes the result of a write, releases the write lock, and notifies the waiters.
    ///
    /// @param sizeBytes at least the size of the appended records
    /// @return whether this broker was the leader when the write ended; if so the epoch was
    ///   unchanged, because no epoch begins during a write
    private boolean endWrite(Purpose purpose, int sizeBytes) {
        Completed completed = Completed.NOTHING;
        List<Runnable> tasks = List.of();
        state.lock.lock();
        try {
            try {
                completed =
                        switch (purpose) {
                            case APPEND -> onAppended(sizeBytes);
                            case REPLICATION -> onReplicated(sizeBytes);
                            case LOG_REPLACEMENT -> Completed.NOTHING;
                        };
                return state.isLeader();
            } finally {
                tasks = state.endWrite();
            }
        } finally {
            state.lock.unlock();
            state.notifier.notifyCompleted(completed);
            if (!tasks.isEmpty()) {
                tasks.forEach(Runnable::run);
            }
        }
    }

    @GuardedBy("state.lock")
    private Completed onAppended(int sizeBytes) {
        if (sizeBytes == 0 || !(state.leadership() instanceof Leading leading)) {
            return Completed.NOTHING;
        }
        if (state.leader.onAppend(leading, state.writeLock.endOffsetBefore())) {
            state.context.delays().watch(delays);
        }
        countAppend(sizeBytes);
        return state.commitUpTo(state.log().logEndOffset(), leading);
    }

    @GuardedBy("state.lock")
    private Completed onReplicated(int sizeBytes) {
        PartitionLog log = state.log();
        if (state.isLeader()) {
            throw new BrokenInvariantException("the leader wrote as a follower to " + log);
        }
        countAppend(sizeBytes);
        return state.delayed.onCommit(log, ErrorCode.NONE);
    }

    @GuardedBy("state.lock")
    private void countAppend(int sizeBytes) {
        long fromOffset = state.writeLock.endOffsetBefore();
        long untilOffset = state.log().logEndOffset();
        if (sizeBytes > 0 && untilOffset > fromOffset) {
            state.delayed.onAppend(fromOffset, untilOffset, sizeBytes);
            traffic.onAppend(sizeBytes);
        }
    }

    boolean whenWritten(Runnable task) {
        state.lock.lock();
        try {
            if (state.writeLock.isHeld()) {
                state.writeLock.afterRelease(task);
            }
            return state.writeLock.isHeld();
        } finally {
            state.lock.unlock();
        }
    }

    boolean whenEpochBegins(Runnable task) {
        state.lock.lock();
        try {
            return state.hasDeferredEpoch() && whenWritten(task);
        } finally {
            state.lock.unlock();
        }
    }
}
