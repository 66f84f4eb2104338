package dev.odradek.broker.partition;

import dev.odradek.broker.partition.DelayedOperations.Completed;
import dev.odradek.log.ReadBound;
import java.util.List;

/// Notifies a partition's completed operations, and the fetches that listen for more data.
///
/// Thread-safe. It runs callbacks, so it is called without the partition's lock.
final class PartitionNotifier {
    private final PartitionListeners stableListeners = new PartitionListeners();
    private final PartitionListeners commitListeners = new PartitionListeners();
    private final PartitionListeners endListeners = new PartitionListeners();

    /// Listeners go first, because the request that follows an acknowledged write may be a fetch
    /// whose session reads only the partitions that have notified it.
    void notifyCompleted(Completed completed) {
        if (completed.committedBytes() > 0 || completed.stableBytes() > 0) {
            if (completed.stableBytes() > 0) {
                stableListeners.progress(completed.stableBytes());
            } else {
                stableListeners.offsetsChanged();
            }
            // Some of these, such as share-partitions, also read up to the last stable offset.
            commitListeners.progress(Math.max(1, completed.committedBytes()));
            endListeners.offsetsChanged();
        }
        OffsetWaiters.notifyWaiters(completed.waiters(), completed.result());
    }

    /// @param bound the offset up to which `listener` reads, and of whose progress it is notified
    void watch(PartitionListener listener, ReadBound bound) {
        PartitionListeners listeners =
                switch (bound) {
                    case LAST_STABLE -> stableListeners;
                    case HIGH_WATERMARK -> commitListeners;
                    case LOG_END -> endListeners;
                };
        listeners.add(listener);
    }

    void unwatch(PartitionListener listener) {
        stableListeners.remove(listener);
        commitListeners.remove(listener);
        endListeners.remove(listener);
    }

    void notifyAppended(int sizeBytes) {
        endListeners.progress(sizeBytes);
    }

    void notifyRepaired() {
        stableListeners.progress(PartitionListener.UNKNOWN_BYTES);
        commitListeners.progress(PartitionListener.UNKNOWN_BYTES);
        endListeners.progress(PartitionListener.UNKNOWN_BYTES);
    }

    /// Unlike the other methods, this may be called with locks held.
    void notifyRecordsDeleted() {
        stableListeners.offsetsChanged();
        commitListeners.offsetsChanged();
        endListeners.offsetsChanged();
    }

    void notifyDoubt(List<CommitWaiter> waiters) {
        waiters.forEach(CommitWaiter::onDoubt);
        stableListeners.doubt();
        commitListeners.doubt();
    }

    /// Wakes the listeners that read up to the log end offset.
    void wakeFollowers() {
        endListeners.change();
    }

    /// Wakes all listeners after a leadership change.
    void wakeAll() {
        stableListeners.change();
        commitListeners.change();
        endListeners.change();
    }
}
