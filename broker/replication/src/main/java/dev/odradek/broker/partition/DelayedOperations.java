package dev.odradek.broker.partition;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.log.LogOffsets;
import dev.odradek.log.ReadBound;
import dev.odradek.wire.ErrorCode;
import java.util.ArrayList;
import java.util.List;

/// The operations that a partition keeps waiting: produces until their records are committed, or as
/// durable here as is asked for; deletions until all replicas have made them; and, as listeners,
/// fetches until there is more to read.
///
/// What a change completes is gathered under the partition's lock, and told once that is free.
@OwnedBy("the partition's lock; listeners come, go and are told without it")
final class DelayedOperations {
    private final OffsetWaiters commitWaiters = new OffsetWaiters();
    private final OffsetWaiters flushWaiters = new OffsetWaiters();
    // Until no replica has records below an offset.
    private final OffsetWaiters deletionWaiters = new OffsetWaiters();
    private final PartitionListeners listeners = new PartitionListeners();
    private final PartitionListeners endListeners = new PartitionListeners();
    // About what lies between the high watermark and the end of the log.
    private long uncommittedBytes;

    /// What a change completes.
    ///
    /// @param reached who waited for it, and is told `decided`
    /// @param committedBytes about how much became readable
    record Completed(List<CommitWaiter> reached, ErrorCode decided, int committedBytes) {
        static final Completed NOTHING = new Completed(List.of(), ErrorCode.NONE, 0);

        /// These are told the same.
        Completed with(List<CommitWaiter> others) {
            var all = new ArrayList<>(reached);
            all.addAll(others);
            return new Completed(all, decided, committedBytes);
        }
    }

    // --- waiters; with the lock ------------------------------------------------------------------

    void awaitCommit(long endOffset, CommitWaiter waiter) {
        commitWaiters.add(endOffset, waiter);
    }

    void awaitFlush(long endOffset, CommitWaiter waiter) {
        flushWaiters.add(endOffset, waiter);
    }

    void awaitDeletion(long offset, CommitWaiter waiter) {
        deletionWaiters.add(offset, waiter);
    }

    boolean awaitsDeletion() {
        return !deletionWaiters.isEmpty();
    }

    void forget(CommitWaiter waiter) {
        commitWaiters.remove(waiter);
        flushWaiters.remove(waiter);
        deletionWaiters.remove(waiter);
    }

    /// The log has grown by about so much.
    void onArrival(int sizeBytes) {
        uncommittedBytes += sizeBytes;
    }

    /// The high watermark may have moved.
    ///
    /// @param before where it was
    /// @param now the log's offsets
    /// @param decided what those hear who waited for that
    Completed onCommit(long before, LogOffsets now, ErrorCode decided) {
        long committed = now.highWatermark() - before;
        if (committed <= 0) {
            return Completed.NOTHING;
        }
        // About the share that the records have; never nothing, of which nobody would be told.
        double share = (double) committed / (now.logEndOffset() - before);
        long bytes = Math.max(1, (long) (share * uncommittedBytes));
        uncommittedBytes = Math.max(0, uncommittedBytes - bytes);
        return new Completed(
                commitWaiters.reached(now.highWatermark()),
                decided,
                (int) Math.min(bytes, Integer.MAX_VALUE));
    }

    /// Everything below `recoveryPoint` is on the device.
    Completed onFlush(long recoveryPoint) {
        return new Completed(flushWaiters.reached(recoveryPoint), ErrorCode.NONE, 0);
    }

    /// No replica that is alive has records below `lowWatermark`: takes out who waited for that.
    List<CommitWaiter> onDeletion(long lowWatermark) {
        return deletionWaiters.reached(lowWatermark);
    }

    /// Nothing that was appended will be committed or flushed here.
    Completed failAppends(ErrorCode error) {
        return new Completed(commitWaiters.all(), error, 0).with(flushWaiters.all());
    }

    /// What anybody waits for will not come.
    Completed failAll(ErrorCode error) {
        return failAppends(error).with(deletionWaiters.all());
    }

    // --- without the lock ------------------------------------------------------------------------

    void tell(Completed completed) {
        OffsetWaiters.tell(completed.reached(), completed.decided());
        if (completed.committedBytes() > 0) {
            listeners.progress(completed.committedBytes());
        }
    }

    /// @param bound up to where `listener` reads: at the log's end it hears of what is appended,
    ///   else of what is committed
    void watch(PartitionListener listener, ReadBound bound) {
        (bound == ReadBound.LOG_END ? endListeners : listeners).add(listener);
    }

    void unwatch(PartitionListener listener) {
        listeners.remove(listener);
        endListeners.remove(listener);
    }

    void tellAppended(int sizeBytes) {
        endListeners.progress(sizeBytes);
    }

    /// Those who read up to the log's end are to look at once.
    void tellFollowers() {
        endListeners.change();
    }

    /// All are to look: the partition is led by another.
    void tellChange() {
        listeners.change();
        endListeners.change();
    }
}
