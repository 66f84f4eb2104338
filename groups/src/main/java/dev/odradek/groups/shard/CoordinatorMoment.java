package dev.odradek.groups.shard;

import dev.odradek.base.check.Moment;

/// The moments at which a coordinator of groups, transactions or share state has unfinished work
/// that its successor would have to complete.
public enum CoordinatorMoment implements Moment {
    /// A coordinator has loaded a shard, and is about to resume the work of its predecessor.
    SHARD_LOADED,
    /// A coordinator has loaded records above the high watermark, which may yet be truncated.
    SHARD_LOADED_UNCOMMITTED,
    /// A coordinator has failed to append records, and has reverted their effect on its state.
    SHARD_WRITE_REVERTED,
    /// A coordinator is reporting a timeout for records that may still be committed.
    SHARD_COMMIT_OVERDUE,
    /// A coordinator is giving up a shard, and fails the requests that wait for a commit.
    SHARD_UNLOADING,
    /// The outcome of a transaction has been decided, and its record is not yet committed.
    TRANSACTION_PREPARING,
    /// The outcome of a transaction is committed, and its markers are about to be sent.
    MARKERS_SENDING,
    /// A marker of a transaction has failed and will be sent again, while others may be written.
    MARKERS_INCOMPLETE,
    /// All markers of a transaction are written, and the record of that is not yet committed.
    TRANSACTION_COMPLETING,
    /// A group coordinator is about to write the marker for the offsets of a transaction.
    OFFSETS_MARKER_WRITING,
    /// A transaction has timed out, and is about to be aborted.
    TRANSACTION_TIMED_OUT,
    /// An open transaction is about to be aborted, because its producer is being initialized again.
    TRANSACTION_FENCED,
    /// A transactional producer has been given a new epoch, whose record is not yet committed.
    PRODUCER_EPOCH_BUMPED,
    /// A leader is about to fence a producer whose open transaction its coordinator has forgotten.
    HANGING_PRODUCER_FENCING,
    /// A leader is about to write the missing marker of a hanging transaction.
    HANGING_TRANSACTION_ENDING,
    /// A group coordinator has processed the offsets of a transaction, which await its marker.
    TRANSACTIONAL_OFFSETS_PENDING,
    /// A classic group has begun a generation that is not yet in the log of its coordinator.
    GENERATION_BEGUN,
    /// The assignment of a classic group is committed, and is about to be sent to the members.
    REBALANCE_COMPLETED,
    /// A member of a consumer group is about to be asked to give up partitions.
    PARTITIONS_REVOKING,
    /// A snapshot is about to replace the updates of a share partition, and is not yet committed.
    SHARE_SNAPSHOT_WRITING,
    /// A share coordinator is about to delete the records that its snapshots have superseded.
    SHARE_STATE_PRUNING
}
