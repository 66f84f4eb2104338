package dev.odradek.groups.sharestate;

import dev.odradek.base.check.Invariant;
import dev.odradek.base.check.OwnedBy;
import dev.odradek.groups.heartbeat.TopicsView;
import dev.odradek.groups.shard.CoordinatorMoment;
import dev.odradek.groups.shard.CoordinatorRecord;
import dev.odradek.groups.shard.CoordinatorResult;
import dev.odradek.groups.shard.CoordinatorShard;
import dev.odradek.groups.shard.ShardContext;
import dev.odradek.groups.shard.TimerKey;
import dev.odradek.groups.shard.UndoMap;
import dev.odradek.groups.shard.UndoValue;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.coordinator.ShareSnapshotKey;
import dev.odradek.wire.coordinator.ShareSnapshotValue;
import dev.odradek.wire.coordinator.ShareUpdateKey;
import dev.odradek.wire.coordinator.ShareUpdateValue;
import java.util.HashSet;
import java.util.Map;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The share partitions of one partition of `__share_group_state`.
///
/// ```
/// log:  S  u u u  S  u u  S ...      S snapshot, u update, per share partition
///   redundant --> | needed, from the oldest of the latest snapshots
/// ```
///
/// The topic is not compacted. Instead, each share partition is snapshotted periodically, and needs
/// only its latest snapshot and the updates after it. All records before the oldest snapshot that
/// is still needed can therefore be deleted.
///
/// Source: Kafka 4.3.1 ShareCoordinatorShard, ShareCoordinatorOffsetsManager.
@OwnedBy("coordinator queue")
public final class ShareCoordinatorShard implements CoordinatorShard {
    /// The timer that snapshots share partitions without a recent snapshot.
    private record ColdSnapshotTimer() implements TimerKey {}

    /// The timer that prunes redundant records from the log.
    private record PruneTimer() implements TimerKey {}

    /// The heap of a share partition without records in flight.
    private static final long ENTRY_BYTES = 300;

    private final ShareCoordinatorSettings settings;
    private final Supplier<TopicsView> topics;
    private final LongConsumer discard;
    private final UndoMap<SharePartitionKey, PartitionEntry> entries;
    private final UndoValue<Long> newestSnapshotOffset;

    /// @param leaderEpochSeen the highest leader epoch seen
    /// @param stateEpochSeen the highest state epoch seen
    /// @param updateCount the number of updates counted toward `updatesPerSnapshot`; only a
    ///   snapshot written at that limit resets it
    /// @param isCold whether the latest record is a cold snapshot
    /// @param neededFrom the log offset of the oldest record needed to rebuild this state, normally
    ///   the latest snapshot
    /// @param hasProgress whether a partition leader has changed the state since it was initialized
    private record PartitionEntry(
            ShareState state,
            int leaderEpochSeen,
            int stateEpochSeen,
            int updateCount,
            boolean isCold,
            long neededFrom,
            boolean hasProgress) {}

    public ShareCoordinatorShard(
            ShareCoordinatorSettings settings, Supplier<TopicsView> topics, ShardContext shard) {
        this.settings = settings;
        this.topics = topics;
        discard = shard.discard();
        entries = new UndoMap<>(shard.undo());
        newestSnapshotOffset = new UndoValue<>(shard.undo(), 0L);
    }

    /// @return the state, or null if the share partition is not initialized
    @Nullable ShareState state(SharePartitionKey key) {
        PartitionEntry current = entries.get(key);
        return current == null ? null : current.state();
    }

    /// Returns whether a higher leader epoch has been seen for the partition.
    boolean isFencedLeader(SharePartitionKey key, int leaderEpoch) {
        PartitionEntry current = entries.get(key);
        return current != null && leaderEpoch < current.leaderEpochSeen();
    }

    /// Returns the highest leader epoch seen for the partition, or 0.
    int leaderEpochSeen(SharePartitionKey key) {
        PartitionEntry current = entries.get(key);
        return current == null ? 0 : current.leaderEpochSeen();
    }

    boolean isNewLeader(SharePartitionKey key, int leaderEpoch) {
        PartitionEntry current = entries.get(key);
        return current != null && leaderEpoch > current.leaderEpochSeen();
    }

    /// Returns whether the partition was initialized again with a higher state epoch.
    boolean isFencedState(SharePartitionKey key, int stateEpoch) {
        PartitionEntry current = entries.get(key);
        return current != null && stateEpoch < current.stateEpochSeen();
    }

    /// Returns whether a leader has stored a start offset or record states since the last
    /// initialization.
    boolean hasProgress(SharePartitionKey key) {
        PartitionEntry current = entries.get(key);
        return current != null && current.hasProgress();
    }

    /// Returns whether the topic partition exists in this node's metadata.
    boolean partitionExists(SharePartitionKey key) {
        TopicsView view = topics.get();
        return view.nameOf(key.topicId()) != null
                && view.partitionCount(key.topicId()) > key.partition();
    }

    /// Returns whether the next change must be written as a snapshot.
    boolean isSnapshotDue(SharePartitionKey key) {
        PartitionEntry current = entries.get(key);
        return current != null && current.updateCount() >= settings.updatesPerSnapshot();
    }

    @Override
    public long heapBytes() {
        return entries.size() * ENTRY_BYTES;
    }

    @Override
    public void replay(long offset, long producerId, CoordinatorRecord record) {
        Message value = record.value();
        switch (record.key()) {
            case ShareSnapshotKey key -> {
                replaySnapshot(
                        new SharePartitionKey(key.groupId(), key.topicId(), key.partition()),
                        (ShareSnapshotValue) value,
                        offset);
                newestSnapshotOffset.set(offset);
            }
            case ShareUpdateKey key when value != null ->
                    replayUpdate(
                            new SharePartitionKey(key.groupId(), key.topicId(), key.partition()),
                            (ShareUpdateValue) value,
                            offset);
            default -> {
                // Updates have no tombstones: the snapshot's tombstone deletes them too.
            }
        }
    }

    private void replaySnapshot(
            SharePartitionKey key, @Nullable ShareSnapshotValue snapshot, long offset) {
        if (snapshot == null) {
            entries.remove(key);
            return;
        }
        PartitionEntry before = entries.get(key);
        ShareState state = ShareState.of(snapshot);
        boolean isCold = state.createdMs() != state.writtenMs();
        boolean hasProgress =
                !state.batches().isEmpty() || (before != null && showsProgress(before, state));
        entries.put(
                key,
                before == null
                        ? new PartitionEntry(
                                state,
                                state.leaderEpoch(),
                                state.stateEpoch(),
                                0,
                                isCold,
                                offset,
                                hasProgress)
                        : new PartitionEntry(
                                state,
                                Math.max(before.leaderEpochSeen(), state.leaderEpoch()),
                                Math.max(before.stateEpochSeen(), state.stateEpoch()),
                                // Reset the update count only at the limit, so that a snapshot
                                // written for another reason does not postpone the next regular
                                // snapshot.
                                before.updateCount() >= settings.updatesPerSnapshot()
                                        ? 0
                                        : before.updateCount(),
                                isCold,
                                offset,
                                hasProgress));
    }

    /// Returns whether a snapshot keeps or makes progress. Only a partition leader can have moved
    /// the start offset of a state with a leader epoch, because an initialization stores none.
    private static boolean showsProgress(PartitionEntry before, ShareState snapshot) {
        ShareState previous = before.state();
        return previous.stateEpoch() == snapshot.stateEpoch()
                && (before.hasProgress()
                        || (snapshot.hasLeaderEpoch()
                                && snapshot.startOffset() > previous.startOffset()));
    }

    private void replayUpdate(SharePartitionKey key, ShareUpdateValue update, long offset) {
        PartitionEntry before = entries.get(key);
        if (before == null) {
            ShareState state = ShareState.of(update);
            entries.put(
                    key,
                    new PartitionEntry(
                            state,
                            update.leaderEpoch(),
                            Integer.MIN_VALUE,
                            1,
                            false,
                            offset,
                            true));
            return;
        }
        ShareState state = before.state().after(update);
        entries.put(
                key,
                new PartitionEntry(
                        state,
                        Math.max(before.leaderEpochSeen(), update.leaderEpoch()),
                        before.stateEpochSeen(),
                        before.updateCount() + 1,
                        false,
                        before.neededFrom(),
                        before.hasProgress()
                                || !state.batches().isEmpty()
                                || state.startOffset() != before.state().startOffset()));
    }

    /// Ignores the marker, because this log has no transactional records. It can still contain
    /// markers, since WriteTxnMarkers can name any partition.
    @Override
    public void replayMarker(long producerId, boolean committed) {}

    @Override
    public void onLoaded(CoordinatorResult result) {
        result.schedule(new ColdSnapshotTimer(), settings.coldSnapshotMs());
        result.schedule(new PruneTimer(), settings.pruneMs());
    }

    @Override
    public void onUnloaded(CoordinatorResult result) {}

    @Override
    public void onTimer(TimerKey key, CoordinatorResult result) {
        switch (key) {
            case ColdSnapshotTimer timer -> {
                snapshotCold(result);
                result.schedule(timer, settings.coldSnapshotMs());
            }
            case PruneTimer timer -> {
                // Delete the state of topics that were deleted while this shard had no leader.
                deleteIf(each -> topics.get().nameOf(each.topicId()) == null, result);
                prune(result);
                result.schedule(timer, settings.pruneMs());
            }
            default -> Invariant.check(false, "no handler for timer %s", key);
        }
    }

    /// Writes cold snapshots, which repeat the unchanged state of idle share partitions so that
    /// their old snapshots do not prevent pruning. Skipped if the latest record of every share
    /// partition is already a cold snapshot.
    private void snapshotCold(CoordinatorResult result) {
        if (entries.view().values().stream().allMatch(PartitionEntry::isCold)) {
            return;
        }
        result.allowSplit();
        entries.view()
                .forEach((key, current) -> {
                    ShareState state = current.state();
                    if (result.nowMs() - state.writtenMs() >= settings.coldSnapshotMs()) {
                        result.append(state.next(state.createdMs(), result.nowMs()).snapshot(key));
                    }
                });
    }

    /// Prunes the log once the records written so far are committed. Uncommitted records may still
    /// be lost, so they do not make older records redundant.
    private void prune(CoordinatorResult result) {
        long neededFrom = neededFrom();
        if (neededFrom > 0) {
            result.whenCommitted((error, _) -> {
                if (error == ErrorCode.NONE) {
                    CoordinatorMoment.SHARE_STATE_PRUNING.reach();
                    discard.accept(neededFrom);
                }
            });
        }
    }

    /// Returns the offset of the oldest record that is still needed.
    long neededFrom() {
        return entries.view().values().stream()
                .mapToLong(PartitionEntry::neededFrom)
                .min()
                .orElseGet(newestSnapshotOffset::get);
    }

    @Override
    public void onTopicsDeleted(Map<String, Uuid> deleted, CoordinatorResult result) {
        var ids = new HashSet<>(deleted.values());
        deleteIf(key -> ids.contains(key.topicId()), result);
    }

    private void deleteIf(Predicate<SharePartitionKey> shouldDelete, CoordinatorResult result) {
        result.allowSplit();
        for (SharePartitionKey key : entries.view().keySet()) {
            if (shouldDelete.test(key)) {
                result.append(ShareState.tombstone(key));
            }
        }
    }
}
