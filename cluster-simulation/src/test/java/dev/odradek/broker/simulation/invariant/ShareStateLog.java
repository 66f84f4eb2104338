package dev.odradek.broker.simulation.invariant;

import static java.util.Objects.requireNonNull;

import dev.odradek.broker.simulation.node.ClusterNode;
import dev.odradek.broker.simulation.node.ReplicaFiles;
import dev.odradek.groups.shard.CoordinatorRecord;
import dev.odradek.groups.sharestate.SharePartitionKey;
import dev.odradek.groups.sharestate.ShareRecordCodec;
import dev.odradek.log.PartitionLog;
import dev.odradek.wire.coordinator.ShareSnapshotKey;
import dev.odradek.wire.coordinator.ShareUpdateKey;
import dev.odradek.wire.record.RecordBatchView;
import dev.odradek.wire.record.RecordCursor;
import java.util.HashMap;
import java.util.Map;

/// Finds the records of `__share_group_state` that a coordinator may prune. The state of a
/// share-partition needs its latest committed snapshot and all later updates.
final class ShareStateLog {
    private static final int BATCH_BYTES_MAX = 64 * 1024;

    private final RecordCursor cursor = new RecordCursor(BATCH_BYTES_MAX);
    private final Map<SharePartitionKey, Long> firstNeeded = new HashMap<>();
    private final long startOffset;

    private ShareStateLog(long startOffset) {
        this.startOffset = startOffset;
    }

    /// Returns the first offset from `startOffset` on that some state needs, according to the files
    /// of a replica. They keep pruned records until the next retention check.
    static long neededFrom(ClusterNode node, PartitionLog log, long startOffset) {
        var replay = new ShareStateLog(startOffset);
        ReplicaFiles.scan(node.machine.disk(), log, 0, log.highWatermark(), replay::onBatch);
        return replay.firstNeeded.values().stream().reduce(log.highWatermark(), Math::min);
    }

    private void onBatch(RecordBatchView batch) {
        if (batch.nextOffset() <= startOffset) {
            return;
        }
        cursor.open(batch);
        while (cursor.next()) {
            if (cursor.offset() >= startOffset
                    && ShareRecordCodec.INSTANCE.decode(
                                    requireNonNull(cursor.key()), cursor.value())
                            instanceof CoordinatorRecord record) {
                onRecord(record, cursor.offset());
            }
        }
    }

    private void onRecord(CoordinatorRecord record, long offset) {
        if (record.key() instanceof ShareSnapshotKey key) {
            firstNeeded.compute(
                    new SharePartitionKey(key.groupId(), key.topicId(), key.partition()),
                    (_, _) -> record.value() == null ? null : offset);
        } else if (record.key() instanceof ShareUpdateKey key) {
            firstNeeded.putIfAbsent(
                    new SharePartitionKey(key.groupId(), key.topicId(), key.partition()), offset);
        }
    }
}
