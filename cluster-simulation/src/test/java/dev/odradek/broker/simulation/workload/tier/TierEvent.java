package dev.odradek.broker.simulation.workload.tier;

/// The paths of tiered storage that `EventCounts` counts.
public enum TierEvent {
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
    CHECKPOINTS_LOST,
    UNLISTED_RECORDS_GIVEN_UP,
    METADATA_ROLLED_BACK,
    /// All remote segments of a deleted topic were deleted, by its replicas or by the sweep.
    DELETED_TOPIC_REMOVED,
    LOCAL_REQUEST_TIMED
}
