package dev.odradek.broker.share;

import dev.odradek.wire.message.WriteShareGroupStateRequest.StateBatch;
import java.util.ArrayList;
import java.util.List;

/// A set of record state transitions to be persisted by the share coordinator.
final class StateChange {
    private final String member;
    private final List<StateBatch> batches = new ArrayList<>(1);

    /// @param member the member that had acquired the records
    StateChange(String member) {
        this.member = member;
    }

    String member() {
        return member;
    }

    /// Returns the state batches to write, in the order in which they changed.
    List<StateBatch> batches() {
        return batches;
    }

    boolean isEmpty() {
        return batches.isEmpty();
    }

    /// Whether the change moves any record to ARCHIVING.
    boolean hasArchiving() {
        for (StateBatch batch : batches) {
            if (batch.deliveryState() == RecordState.ARCHIVING.id()) {
                return true;
            }
        }
        return false;
    }

    void add(RecordRange changed) {
        StateBatch last = batches.isEmpty() ? null : batches.getLast();
        if (last != null
                && last.lastOffset() + 1 == changed.firstOffset
                && last.deliveryState() == changed.state.id()
                && last.deliveryCount() == changed.deliveryCount) {
            last.lastOffset(changed.lastOffset);
            return;
        }
        batches.add(
                new StateBatch()
                        .firstOffset(changed.firstOffset)
                        .lastOffset(changed.lastOffset)
                        .deliveryState(changed.state.id())
                        .deliveryCount((short) changed.deliveryCount));
    }
}
