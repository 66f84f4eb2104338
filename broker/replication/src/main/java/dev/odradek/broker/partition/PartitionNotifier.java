package dev.odradek.broker.partition;

import dev.odradek.broker.partition.DelayedOperations.Completed;
import dev.odradek.log.ReadBound;
import java.util.List;

/// Notifies a partition's completed operations, and the fetches that listen for more data.
///
/// Thread-safe. It runs callbacks, so it is called without the partition's lock.
final class PartitionNotifier {
    private final PartitionListeners listeners = new PartitionListeners();
    private final PartitionListeners endListeners = new PartitionListeners();

    /// Listeners go first, because the request that follows an acknowledged write may be a fetch
    /// whose session reads only the partitions that have notified it.
    void notifyCompleted(Completed completed) {
        if (completed.committedBytes() > 0) {
            listeners.progress(completed.committedBytes());
            endListeners.offsetsChanged();
        }
        OffsetWaiters.notifyWaiters(completed.waiters(), completed.result());
    }

    /// @param bound the offset up to which `listener` reads; with LOG_END it is notified of
    ///   appends, otherwise of commits
    void watch(PartitionListener listener, ReadBound bound) {
        (bound == ReadBound.LOG_END ? endListeners : listeners).add(listener);
    }

    void unwatch(PartitionListener listener) {
        listeners.remove(listener);
        endListeners.remove(listener);
    }

    void notifyAppended(int sizeBytes) {
        endListeners.progress(sizeBytes);
    }

    void notifyRecordsDeleted() {
        listeners.offsetsChanged();
        endListeners.offsetsChanged();
    }

    void notifyDoubt(List<CommitWaiter> waiters) {
        waiters.forEach(CommitWaiter::onDoubt);
        listeners.doubt();
    }

    /// Wakes the listeners that read up to the log end offset.
    void wakeFollowers() {
        endListeners.change();
    }

    /// Wakes all listeners after a leadership change.
    void wakeAll() {
        listeners.change();
        endListeners.change();
    }
}
