package dev.odradek.broker.simulation;

import java.util.EnumMap;
import java.util.Map;
import java.util.Set;

/// Counts how often runs have reached the paths of tiered storage, so that a test can tell a
/// correct run from one in which nothing happened.
final class TierEvents {
    /// The paths that are counted.
    enum Event {
        SEGMENT_COPIED,
        SEGMENT_DELETED,
        REMOTE_READ,
        REMOTE_READ_FROM_FOLLOWER,
        REMOTE_READ_OF_ABORTED_RECORDS,
        REMOTE_READ_OF_SEVERAL_PARTITIONS,
        REMOTE_SEARCH_BY_TIME,
        REPLICA_REBUILT,
        REPLICA_MOVED,
        LOG_FORKED,
        RETENTION_APPLIED,
        RECORDS_DELETED,
        TIERING_DISABLED,
        /// All remote segments of a deleted topic were deleted, by its replicas or by the sweep.
        DELETED_TOPIC_REMOVED,
        LOCAL_REQUEST_TIMED
    }

    private final Map<Event, Long> counts = new EnumMap<>(Event.class);

    void count(Event event) {
        count(event, 1);
    }

    void count(Event event, long times) {
        if (times > 0) {
            counts.merge(event, times, Long::sum);
        }
    }

    /// May be called by the threads of several runs.
    synchronized void add(TierEvents other) {
        other.counts.forEach(this::count);
    }

    /// Returns the events that have occurred.
    Set<Event> reached() {
        return counts.keySet();
    }

    @Override
    public String toString() {
        return counts.toString();
    }
}
