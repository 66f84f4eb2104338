package dev.odradek.groups.sharestate;

import dev.odradek.wire.coordinator.ShareSnapshotValue;
import dev.odradek.wire.coordinator.ShareUpdateValue;
import dev.odradek.wire.message.ReadShareGroupStateResponse;
import dev.odradek.wire.message.WriteShareGroupStateRequest;

/// Consecutive offsets of a share partition that were delivered alike.
///
/// @param deliveryState 0 available, 2 acknowledged, 4 archived
/// @param deliveryCount how often they were handed to a member
record StateBatch(long firstOffset, long lastOffset, byte deliveryState, short deliveryCount)
        implements Comparable<StateBatch> {

    private static final byte ACKNOWLEDGED = 2;

    /// Whether the records are never delivered again.
    boolean isSettled() {
        return deliveryState >= ACKNOWLEDGED;
    }

    /// Whether no offset is in it, as only a broken request can have it.
    boolean isEmpty() {
        return lastOffset < firstOffset;
    }

    boolean isLike(StateBatch other) {
        return compareDelivery(other) == 0;
    }

    /// Of two batches with an offset in common, the greater one tells what became of it: deliveries
    /// are only ever added, and end in the higher states.
    int compareDelivery(StateBatch other) {
        int byCount = Short.compare(deliveryCount, other.deliveryCount);
        return byCount != 0 ? byCount : Byte.compare(deliveryState, other.deliveryState);
    }

    StateBatch between(long first, long last) {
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

    ShareSnapshotValue.StateBatch inSnapshot() {
        return new ShareSnapshotValue.StateBatch()
                .firstOffset(firstOffset)
                .lastOffset(lastOffset)
                .deliveryState(deliveryState)
                .deliveryCount(deliveryCount);
    }

    ShareUpdateValue.StateBatch inUpdate() {
        return new ShareUpdateValue.StateBatch()
                .firstOffset(firstOffset)
                .lastOffset(lastOffset)
                .deliveryState(deliveryState)
                .deliveryCount(deliveryCount);
    }

    ReadShareGroupStateResponse.StateBatch inAnswer() {
        return new ReadShareGroupStateResponse.StateBatch()
                .firstOffset(firstOffset)
                .lastOffset(lastOffset)
                .deliveryState(deliveryState)
                .deliveryCount(deliveryCount);
    }
}
