package dev.odradek.broker.partition;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.log.LogOffsets;
import dev.odradek.log.PartitionLog;
import dev.odradek.wire.ErrorCode;
import java.util.ArrayList;
import java.util.List;

/// The delayed operations of a partition. Produce requests wait until their records are committed
/// or flushed as required, and DeleteRecords requests wait until all live replicas have applied
/// them.
///
/// When the partition changes, the operations that can now complete are collected under the
/// partition's lock, and passed to the [PartitionNotifier] after it is released.
@OwnedBy("the partition's lock")
final class DelayedOperations {
    private final OffsetWaiters commitWaiters = new OffsetWaiters();
    private final OffsetWaiters flushWaiters = new OffsetWaiters();
    // Produce requests with acks=1 that a handover delays.
    private final OffsetWaiters handoverWaiters = new OffsetWaiters();
    // DeleteRecords requests, each waiting until no live replica has records below its offset.
    private final OffsetWaiters deletionWaiters = new OffsetWaiters();
    private final AppendSizes appends = new AppendSizes();
    // The log's offsets as of the last notification of its listeners.
    private long highWatermark;
    private long lastStableOffset;

    /// The delayed operations that can complete after a change to the partition.
    ///
    /// @param waiters the waiters to notify
    /// @param result the result passed to the waiters
    /// @param committedBytes the [progress][PartitionListener#onProgress] of the high watermark, or
    ///   0 if it has not moved
    /// @param stableBytes the same for the last stable offset
    record Completed(
            List<CommitWaiter> waiters, ErrorCode result, int committedBytes, int stableBytes) {
        static final Completed NOTHING = new Completed(List.of(), ErrorCode.NONE);

        Completed(List<CommitWaiter> waiters, ErrorCode result) {
            this(waiters, result, 0, 0);
        }

        /// Returns a copy with additional waiters, which get the same result.
        Completed with(List<CommitWaiter> others) {
            var all = new ArrayList<>(waiters);
            all.addAll(others);
            return new Completed(all, result, committedBytes, stableBytes);
        }
    }

    DelayedOperations(LogOffsets offsets) {
        this.highWatermark = offsets.highWatermark();
        this.lastStableOffset = offsets.lastStableOffset();
    }

    void awaitCommit(long endOffset, CommitWaiter waiter) {
        commitWaiters.add(endOffset, waiter);
    }

    void awaitFlush(long endOffset, CommitWaiter waiter) {
        flushWaiters.add(endOffset, waiter);
    }

    void awaitHandover(long endOffset, CommitWaiter waiter) {
        handoverWaiters.add(endOffset, waiter);
    }

    boolean awaitsHandover() {
        return !handoverWaiters.isEmpty();
    }

    /// Removes and returns the waiters that a handover has delayed, up to `offset`.
    List<CommitWaiter> onRelease(long offset) {
        return handoverWaiters.removeReached(offset);
    }

    /// Returns the waiters whose records a follower has yet to fetch.
    List<CommitWaiter> awaitingReplication() {
        var waiters = new ArrayList<>(commitWaiters.all());
        waiters.addAll(handoverWaiters.all());
        return waiters;
    }

    void awaitDeletion(long offset, CommitWaiter waiter) {
        deletionWaiters.add(offset, waiter);
    }

    boolean awaitsDeletion() {
        return !deletionWaiters.isEmpty();
    }

    void removeWaiter(CommitWaiter waiter) {
        commitWaiters.remove(waiter);
        flushWaiters.remove(waiter);
        handoverWaiters.remove(waiter);
        deletionWaiters.remove(waiter);
    }

    /// Records that the log has grown by the offsets `[fromOffset, untilOffset)`, and by at most
    /// `sizeBytes`.
    void onAppend(long fromOffset, long untilOffset, int sizeBytes) {
        appends.add(fromOffset, untilOffset, sizeBytes);
    }

    /// Called when the high watermark or the last stable offset may have moved.
    ///
    /// @param result the result for the waiters whose offset is now committed
    Completed onCommit(PartitionLog log, ErrorCode result) {
        LogOffsets now = log.offsets();
        int committedBytes = progress(log, highWatermark, now.highWatermark());
        int stableBytes = progress(log, lastStableOffset, now.lastStableOffset());
        if (committedBytes == 0 && stableBytes == 0) {
            return Completed.NOTHING;
        }
        highWatermark = now.highWatermark();
        lastStableOffset = now.lastStableOffset();
        appends.forgetBefore(lastStableOffset);
        return new Completed(
                commitWaiters.removeReached(highWatermark), result, committedBytes, stableBytes);
    }

    private int progress(PartitionLog log, long before, long now) {
        if (now == before) {
            return 0;
        }
        return now < before || log.hasRolledBetween(before, now)
                ? PartitionListener.UNKNOWN_BYTES
                : appends.bytesBetween(before, now);
    }

    /// Counts later progress from the last stable offset after a repair, which may have lowered it.
    void onRepaired(long repairedStableOffset) {
        lastStableOffset = Math.min(lastStableOffset, repairedStableOffset);
    }

    /// Called when everything below `recoveryPoint` has been flushed.
    Completed onFlush(long recoveryPoint) {
        return new Completed(flushWaiters.removeReached(recoveryPoint), ErrorCode.NONE);
    }

    /// Removes and returns the deletion waiters that are satisfied now that no live replica has
    /// records below `lowWatermark`.
    List<CommitWaiter> onDeletion(long lowWatermark) {
        return deletionWaiters.removeReached(lowWatermark);
    }

    /// Fails the operations that wait for a commit, a flush or a handover.
    Completed failAppends(ErrorCode error) {
        return new Completed(commitWaiters.removeAll(), error)
                .with(flushWaiters.removeAll())
                .with(handoverWaiters.removeAll());
    }

    /// Fails all waiting operations.
    Completed failAll(ErrorCode error) {
        return failAppends(error).with(deletionWaiters.removeAll());
    }
}
