package dev.odradek.broker.share;

import dev.odradek.wire.message.ReadShareGroupStateResponse.PartitionResult;
import dev.odradek.wire.message.WriteShareGroupStateRequest;

/// A lower bound on the state that the share coordinator has confirmed. Both offsets only grow,
/// until the group's offsets are reset or deleted.
///
/// @param endOffset the offset after the last record with a stored state, at least `startOffset`
record StoredState(int stateEpoch, long startOffset, long endOffset) {
    static final StoredState NONE = new StoredState(-1, -1, -1);

    static StoredState of(PartitionResult read) {
        long endOffset = read.startOffset();
        for (var batch : read.stateBatches()) {
            endOffset = Math.max(endOffset, batch.lastOffset() + 1);
        }
        return new StoredState(read.stateEpoch(), read.startOffset(), endOffset);
    }

    /// Returns the state after a successful write of `request`.
    StoredState after(WriteShareGroupStateRequest request) {
        var written = request.topics().getFirst().partitions().getFirst();
        long end = Math.max(endOffset, written.startOffset());
        for (var batch : written.stateBatches()) {
            end = Math.max(end, batch.lastOffset() + 1);
        }
        return new StoredState(stateEpoch, written.startOffset(), end);
    }

    /// Whether `later` can be the result of further writes to this state. Comparing the state
    /// epochs is not enough, because a group that is deleted and recreated reuses the same epochs.
    boolean isContinuedBy(StoredState later) {
        return later.stateEpoch == stateEpoch
                && later.startOffset >= startOffset
                && later.endOffset >= endOffset;
    }
}
