package dev.odradek.broker.share;

import dev.odradek.wire.message.WriteShareGroupStateRequest.StateBatch;
import java.util.ArrayList;
import java.util.List;

/// New states of records, which the share coordinator is to keep.
final class StateChange {
    private final String member;
    private final List<StateBatch> batches = new ArrayList<>(1);

    /// @param member who had acquired the records
    StateChange(String member) {
        this.member = member;
    }

    String member() {
        return member;
    }

    /// What is to be written, in the order in which it changed.
    List<StateBatch> batches() {
        return batches;
    }

    boolean isEmpty() {
        return batches.isEmpty();
    }

    void add(Stretch changed) {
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
