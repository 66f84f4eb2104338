package dev.odradek.groups.shard;

import dev.odradek.wire.codec.Uuid;
import java.util.Map;

/// The state and logic of a coordinator for one partition of its internal topic. All durable state
/// is applied through [#replay]; other state, such as pending requests and timers, is lost when the
/// shard is unloaded. An [OperationTable] defines the requests that the shard serves.
public interface CoordinatorShard {
    /// Applies a record.
    ///
    /// @param offset the record's offset in the log, or its expected offset if it has not been
    ///   appended yet
    /// @param producerId the producer ID of the record's transaction, or -1
    void replay(long offset, long producerId, CoordinatorRecord record);

    /// Ends the open transaction of `producerId`.
    void replayMarker(long producerId, boolean committed);

    /// Called when the whole log has been replayed, so that the shard can start its timers.
    void onLoaded(CoordinatorResult result);

    /// Called when this node no longer leads the partition. The shard must complete all pending
    /// requests.
    void onUnloaded(CoordinatorResult result);

    /// Called when the timer for `key` expires.
    void onTimer(TimerKey key, CoordinatorResult result);

    /// Called when topics are deleted, so that the shard can delete its state for them.
    ///
    /// @param deleted topic IDs by name
    void onTopicsDeleted(Map<String, Uuid> deleted, CoordinatorResult result);

    /// Estimates the heap of the state that outlasts the clients' sessions, in constant time.
    default long heapBytes() {
        return 0;
    }
}
