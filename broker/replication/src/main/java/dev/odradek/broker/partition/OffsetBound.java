package dev.odradek.broker.partition;

import dev.odradek.log.PartitionLog;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.ReplicaIds;
import dev.odradek.wire.message.ListOffsetsRequest;

/// The limit of the offsets that a ListOffsets request may see.
///
/// @param endOffset the offset after the last record that the sender may read
/// @param isLagging whether this is a new leader that does not know yet how far its predecessor had
///   committed (KIP-207)
record OffsetBound(long endOffset, int leaderEpoch, boolean isLagging) {
    private static final byte READ_COMMITTED = 1;

    static OffsetBound of(Partition partition, ListOffsetsRequest request) {
        PartitionLog log = partition.log();
        if (request.replicaId() != ReplicaIds.CONSUMER) {
            return new OffsetBound(log.logEndOffset(), partition.leadership().epoch(), false);
        }
        long endOffset =
                request.isolationLevel() == READ_COMMITTED
                        ? log.lastStableOffset()
                        : log.highWatermark();
        Leadership leadership = partition.leadership();
        return new OffsetBound(
                endOffset,
                leadership.epoch(),
                leadership instanceof Leadership.Leading leading
                        && log.highWatermark() < leading.startOffset());
    }

    /// Returns the bound itself, as the latest offset.
    OffsetQuery latest() {
        return isLagging
                ? new OffsetQuery.Failed(ErrorCode.OFFSET_NOT_AVAILABLE)
                : new OffsetQuery.Found(endOffset, -1, leaderEpoch);
    }

    /// Returns `result`, unless its offset is beyond the bound.
    OffsetQuery apply(OffsetQuery result) {
        if (result instanceof OffsetQuery.Found found && found.offset() >= endOffset) {
            return isLagging
                    ? new OffsetQuery.Failed(ErrorCode.OFFSET_NOT_AVAILABLE)
                    : OffsetQuery.NO_MATCH;
        }
        return result;
    }
}
