package dev.odradek.groups.sharestate;

import dev.odradek.groups.shard.CoordinatorRecord;
import dev.odradek.wire.PrivateTag;
import dev.odradek.wire.coordinator.ShareSnapshotKey;
import dev.odradek.wire.coordinator.ShareSnapshotValue;
import dev.odradek.wire.coordinator.ShareUpdateKey;
import dev.odradek.wire.coordinator.ShareUpdateValue;
import java.util.List;

/// The immutable state of a share partition, as stored in a snapshot.
///
/// @param snapshotEpoch increases with each snapshot; an update carries the epoch of the preceding
///   snapshot
/// @param stateEpoch the group epoch at which the partition was initialized
/// @param leaderEpoch the epoch of the last partition leader that read the state
/// @param isReadInEpochZero distinguishes a real `leaderEpoch` of 0 from the placeholder that an
///   initialization stores
/// @param startOffset the offset below which delivery is complete; -1 until the group starts
///   consuming
/// @param deliveryCompleteCount the number of offsets at or after `startOffset` for which delivery
///   is complete; -1 if unknown
/// @param batches the delivery states of previously delivered records at or after `startOffset`
/// @param writtenMs the time at which the snapshot was written; later than `createdMs` only in a
///   cold snapshot, which repeats the unchanged state of an idle share partition
record ShareState(
        int snapshotEpoch,
        int stateEpoch,
        int leaderEpoch,
        boolean isReadInEpochZero,
        long startOffset,
        int deliveryCompleteCount,
        List<StateBatch> batches,
        long createdMs,
        long writtenMs) {
    private static final short VERSION = 0;

    /// The leader epoch of an update that leaves the epoch unchanged.
    private static final int SAME_LEADER_EPOCH = -1;

    static ShareState of(ShareSnapshotValue snapshot) {
        return new ShareState(
                snapshot.snapshotEpoch(),
                snapshot.stateEpoch(),
                snapshot.leaderEpoch(),
                PrivateTag.LEADER_EPOCHS.find(snapshot.unknownTaggedFields()) != null,
                snapshot.startOffset(),
                snapshot.deliveryCompleteCount(),
                snapshot.stateBatches().stream().map(StateBatch::of).toList(),
                snapshot.createTimestamp(),
                snapshot.writeTimestamp());
    }

    /// Returns the state built from an update alone, for a share partition that has no preceding
    /// snapshot in the log.
    static ShareState of(ShareUpdateValue update) {
        return new ShareState(
                update.snapshotEpoch(),
                0,
                update.leaderEpoch(),
                false,
                update.startOffset(),
                update.deliveryCompleteCount(),
                update.stateBatches().stream().map(StateBatch::of).toList(),
                0,
                0);
    }

    ShareState after(ShareUpdateValue update) {
        long newStartOffset =
                update.startOffset() == StateBatches.SAME_START_OFFSET
                        ? startOffset
                        : update.startOffset();
        return new ShareState(
                snapshotEpoch,
                stateEpoch,
                update.leaderEpoch() == SAME_LEADER_EPOCH ? leaderEpoch : update.leaderEpoch(),
                isReadInEpochZero,
                newStartOffset,
                update.deliveryCompleteCount(),
                StateBatches.combine(
                        batches,
                        update.stateBatches().stream().map(StateBatch::of).toList(),
                        newStartOffset),
                createdMs,
                writtenMs);
    }

    /// Whether the offsets are known to refer to the log of the leader in `leaderEpoch`.
    boolean hasLeaderEpoch() {
        return leaderEpoch > 0 || isReadInEpochZero;
    }

    /// Returns the offset after the last record that has a state.
    long endOffset() {
        return batches.stream()
                .mapToLong(batch -> batch.lastOffset() + 1)
                .reduce(startOffset, Math::max);
    }

    /// Returns the state for the leader in `newEpoch`, without the offsets from `validEnd` on.
    ShareState forLeader(int newEpoch, long validEnd) {
        var kept =
                batches.stream()
                        .map(batch ->
                                batch.withRange(
                                        batch.firstOffset(),
                                        Math.min(batch.lastOffset(), validEnd - 1)))
                        .filter(batch -> !batch.isEmpty())
                        .toList();
        int completed =
                validEnd >= endOffset()
                        ? deliveryCompleteCount
                        : (int) kept.stream().mapToLong(StateBatch::completedCount).sum();
        return new ShareState(
                snapshotEpoch,
                stateEpoch,
                newEpoch,
                newEpoch == 0,
                Math.min(startOffset, validEnd),
                completed,
                kept,
                createdMs,
                writtenMs);
    }

    /// Returns the same state with the next snapshot epoch.
    ShareState next(long newCreatedMs, long newWrittenMs) {
        return new ShareState(
                snapshotEpoch + 1,
                stateEpoch,
                leaderEpoch,
                isReadInEpochZero,
                startOffset,
                deliveryCompleteCount,
                batches,
                newCreatedMs,
                newWrittenMs);
    }

    /// Returns the snapshot record of this state.
    CoordinatorRecord snapshot(SharePartitionKey key) {
        return CoordinatorRecord.of(
                snapshotKey(key),
                new ShareSnapshotValue()
                        .snapshotEpoch(snapshotEpoch)
                        .stateEpoch(stateEpoch)
                        .leaderEpoch(leaderEpoch)
                        .startOffset(startOffset)
                        .deliveryCompleteCount(deliveryCompleteCount)
                        .createTimestamp(createdMs)
                        .writeTimestamp(writtenMs)
                        .unknownTaggedFields(
                                isReadInEpochZero
                                        ? List.of(PrivateTag.LEADER_EPOCHS.field(new byte[0]))
                                        : List.of())
                        .stateBatches(batches.stream().map(StateBatch::toSnapshotBatch).toList()),
                VERSION);
    }

    /// Returns the record of an update to this snapshot.
    CoordinatorRecord update(SharePartitionKey key, ShareUpdateValue update) {
        return CoordinatorRecord.of(
                new ShareUpdateKey()
                        .groupId(key.groupId())
                        .topicId(key.topicId())
                        .partition(key.partition()),
                update.snapshotEpoch(snapshotEpoch),
                VERSION);
    }

    /// Returns the tombstone that deletes the share partition's state.
    static CoordinatorRecord tombstone(SharePartitionKey key) {
        return CoordinatorRecord.tombstone(snapshotKey(key));
    }

    private static ShareSnapshotKey snapshotKey(SharePartitionKey key) {
        return new ShareSnapshotKey()
                .groupId(key.groupId())
                .topicId(key.topicId())
                .partition(key.partition());
    }
}
