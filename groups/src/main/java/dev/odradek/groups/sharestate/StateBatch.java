package dev.odradek.groups.sharestate;

import dev.odradek.wire.coordinator.ShareSnapshotValue;
import dev.odradek.wire.coordinator.ShareUpdateValue;
import dev.odradek.wire.message.ReadShareGroupStateResponse;
import dev.odradek.wire.message.WriteShareGroupStateRequest;
import org.jspecify.annotations.Nullable;

/// A range of consecutive offsets of a share partition with the same delivery state and count.
///
/// @param deliveryState 0 available, 2 acknowledged, 3 archiving, 4 archived
/// @param deliveryCount the number of times that the records were delivered
record StateBatch(long firstOffset, long lastOffset, byte deliveryState, short deliveryCount)
        implements Comparable<StateBatch> {

    private static final byte AVAILABLE = 0;
    private static final byte ACKNOWLEDGED = 2;
    private static final byte ARCHIVED = 4;

    /// Returns whether the records will never be delivered again.
    boolean isSettled() {
        return deliveryState >= ACKNOWLEDGED;
    }

    /// Returns the number of records whose delivery is complete.
    long completedCount() {
        return deliveryState == ACKNOWLEDGED || deliveryState == ARCHIVED
                ? lastOffset - firstOffset + 1
                : 0;
    }

    /// Returns whether the offset range is empty, which only happens in an invalid request.
    boolean isEmpty() {
        return lastOffset < firstOffset;
    }

    /// Returns the reason why no partition leader can have written this batch, or null if it is
    /// valid.
    @Nullable String validationError() {
        if (firstOffset < 0) {
            return "first offset %d is negative".formatted(firstOffset);
        }
        if (isEmpty()) {
            return "first offset %d is greater than last offset %d"
                    .formatted(firstOffset, lastOffset);
        }
        if (deliveryCount < 0) {
            return "delivery count %d is negative".formatted(deliveryCount);
        }
        if (deliveryState < AVAILABLE || deliveryState > ARCHIVED) {
            return "delivery state %d is unknown".formatted(deliveryState);
        }
        return null;
    }

    boolean hasSameDelivery(StateBatch other) {
        return compareDelivery(other) == 0;
    }

    /// Compares delivery progress. Where two batches overlap, the greater one wins, because
    /// delivery counts only increase and the terminal states have the higher codes.
    int compareDelivery(StateBatch other) {
        int byCount = Short.compare(deliveryCount, other.deliveryCount);
        return byCount != 0 ? byCount : Byte.compare(deliveryState, other.deliveryState);
    }

    StateBatch withRange(long first, long last) {
        return new StateBatch(first, last, deliveryState, deliveryCount);
    }

    @Override
    public int compareTo(StateBatch other) {
        int byFirst = Long.compare(firstOffset, other.firstOffset);
        int byLast = Long.compare(lastOffset, other.lastOffset);
        return byFirst != 0 ? byFirst : byLast != 0 ? byLast : compareDelivery(other);
    }

    static StateBatch of(WriteShareGroupStateRequest.StateBatch batch) {
        return new StateBatch(
                batch.firstOffset(),
                batch.lastOffset(),
                batch.deliveryState(),
                batch.deliveryCount());
    }

    static StateBatch of(ShareSnapshotValue.StateBatch batch) {
        return new StateBatch(
                batch.firstOffset(),
                batch.lastOffset(),
                batch.deliveryState(),
                batch.deliveryCount());
    }

    static StateBatch of(ShareUpdateValue.StateBatch batch) {
        return new StateBatch(
                batch.firstOffset(),
                batch.lastOffset(),
                batch.deliveryState(),
                batch.deliveryCount());
    }

    ShareSnapshotValue.StateBatch toSnapshotBatch() {
        return new ShareSnapshotValue.StateBatch()
                .firstOffset(firstOffset)
                .lastOffset(lastOffset)
                .deliveryState(deliveryState)
                .deliveryCount(deliveryCount);
    }

    ShareUpdateValue.StateBatch toUpdateBatch() {
        return new ShareUpdateValue.StateBatch()
                .firstOffset(firstOffset)
                .lastOffset(lastOffset)
                .deliveryState(deliveryState)
                .deliveryCount(deliveryCount);
    }

    ReadShareGroupStateResponse.StateBatch toResponseBatch() {
        return new ReadShareGroupStateResponse.StateBatch()
                .firstOffset(firstOffset)
                .lastOffset(lastOffset)
                .deliveryState(deliveryState)
                .deliveryCount(deliveryCount);
    }
}
