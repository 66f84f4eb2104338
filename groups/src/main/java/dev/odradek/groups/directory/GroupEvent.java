package dev.odradek.groups.directory;

/// The events that are counted across all groups.
public enum GroupEvent {
    /// An offset was committed, transactionally or not.
    OFFSET_COMMITTED,
    /// An offset was deleted on request.
    OFFSET_DELETED,
    /// An offset was deleted because its retention elapsed.
    OFFSET_EXPIRED,
    /// A classic group completed a rebalance and its members received their assignments.
    REBALANCE_COMPLETED,
    /// A heartbeat bumped the epoch of a consumer group, triggering a new assignment.
    CONSUMER_REBALANCE,
    /// A heartbeat bumped the epoch of a share group.
    SHARE_REBALANCE,
    /// A heartbeat bumped the epoch of a streams group.
    STREAMS_REBALANCE,
    /// The topology description plug-in stored a description.
    DESCRIPTION_SET_SUCCESS,
    DESCRIPTION_SET_ERROR,
    /// The topology description plug-in returned a description, or that it has none.
    DESCRIPTION_GET_SUCCESS,
    DESCRIPTION_GET_ERROR,
    /// The topology description plug-in deleted a description.
    DESCRIPTION_DELETE_SUCCESS,
    DESCRIPTION_DELETE_ERROR,
    /// A shard searched for expired groups that still have a topology description.
    DESCRIPTION_CLEANUP_CYCLE,
    /// That search found a group.
    DESCRIPTION_CLEANUP_ELIGIBLE
}
