package dev.odradek.broker.partition;

import dev.odradek.base.check.OwnedBy;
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
        /// An append or a truncation.
        RECORDS,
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
    ///
    /// @param logEndOffset the log end offset before the write
    void acquire(Purpose purpose, long logEndOffset) {
        heldFor = purpose;
        endOffsetBefore = logEndOffset;
    }

    /// The log end offset before the current write.
    long endOffsetBefore() {
        return endOffsetBefore;
    }

    /// @return the tasks that waited for the release, to be run without the partition's lock
    List<Runnable> release() {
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
