package dev.odradek.broker.partition;

import dev.odradek.base.check.OwnedBy;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import org.jspecify.annotations.Nullable;

/// Exclusive permission to change a partition's log, held during I/O by one thread at a time.
///
/// It is state guarded by the partition's lock, not a second lock. A writer checks the leadership
/// and acquires it in one step, and a leadership change sees whether a write is in progress and
/// fails the waiting writers. Every method is called with the partition's lock held.
@OwnedBy("the partition's lock")
final class WriteLock {
    private final Lock partitionLock;
    // Created for the first thread that waits; most partitions never have one.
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

    /// Waits, without the partition's lock, until the write ends or [#wakeWaiters] is called.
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
