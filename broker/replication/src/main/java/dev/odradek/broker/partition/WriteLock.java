package dev.odradek.broker.partition;

import dev.odradek.base.check.Invariant;
import dev.odradek.base.check.OwnedBy;
import dev.odradek.log.PartitionLog;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import org.jspecify.annotations.Nullable;

/// The exclusive permission to write to a partition's log. One thread at a time holds it, for the
/// duration of its I/O.
///
/// This is state guarded by the partition's lock, not an independent lock, so every method must be
/// called with the partition's lock held. A writer can therefore check the leadership and acquire
/// the write lock atomically. Likewise, a leadership change can see whether a write is in progress,
/// and fail the writers that are waiting.
@OwnedBy("the partition's lock")
final class WriteLock {
    private final Lock partitionLock;
    // Created lazily, when a thread first waits. On most partitions no thread ever does.
    private @Nullable Condition changed;
    private @Nullable Purpose heldFor;
    private long endOffsetBefore;
    private List<Runnable> afterRelease = List.of();

    enum Purpose {
        /// An append by the leader.
        APPEND,
        /// An append or a truncation by a follower.
        REPLICATION,
        /// The log is replaced by its copy in another directory.
        LOG_REPLACEMENT
    }

    WriteLock(Lock partitionLock) {
        this.partitionLock = partitionLock;
    }

    boolean isHeld() {
        return heldFor != null;
    }

    boolean isHeldFor(Purpose purpose) {
        return heldFor == purpose;
    }

    /// Acquires the write lock, which must be free.
    void acquire(Purpose purpose, PartitionLog log) {
        Invariant.check(heldFor == null, "two threads write to one partition");
        heldFor = purpose;
        endOffsetBefore = log.logEndOffset();
    }

    /// The log end offset before the current write.
    long endOffsetBefore() {
        return endOffsetBefore;
    }

    /// @return the tasks that waited for the release, to be run without the partition's lock
    List<Runnable> release() {
        Invariant.check(heldFor != null, "a write to a partition ended twice");
        heldFor = null;
        wakeWaiters();
        List<Runnable> tasks = afterRelease;
        afterRelease = List.of();
        return tasks;
    }

    /// Adds a task to those that the next [#release] returns.
    void afterRelease(Runnable task) {
        if (afterRelease.isEmpty()) {
            afterRelease = new ArrayList<>();
        }
        afterRelease.add(task);
    }

    /// Waits until the write ends or [#wakeWaiters] is called. The partition's lock is released
    /// during the wait.
    @SuppressWarnings("WaitNotInLoop") // Each caller has a loop with its own condition.
    void await() {
        if (changed == null) {
            changed = partitionLock.newCondition();
        }
        changed.awaitUninterruptibly();
    }

    /// Makes waiting threads check their conditions again.
    void wakeWaiters() {
        if (changed != null) {
            changed.signalAll();
        }
    }
}
