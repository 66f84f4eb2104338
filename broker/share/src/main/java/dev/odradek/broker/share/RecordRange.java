package dev.odradek.broker.share;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.broker.share.deadletter.DeadLetterRange.Cause;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A range of consecutive records in a batch that have the same state. The ranges of a batch are
/// linked in offset order.
@OwnedBy("its InFlightRecords")
final class RecordRange {
    /// The member ID of records that are not acquired.
    static final String NO_MEMBER = "";

    long firstOffset;
    long lastOffset;
    RecordState state;
    int deliveryCount;
    String member = NO_MEMBER;

    /// The time at which the acquisition lock of `member` expires, or 0 if there is no lock.
    long lockedUntilMs;

    /// The change that produced the current state and is still being written to the share
    /// coordinator, or null if no write is pending.
    @Nullable StateChange change;

    /// Whether the records stay archived even if `change` cannot be written.
    boolean isPermanentlyArchived;

    /// The reason why the records are ARCHIVING. Null in other states, and for records that were
    /// loaded in that state, because the share coordinator does not store it.
    @Nullable Cause cause;

    @Nullable RecordRange next;

    RecordRange(long firstOffset, long lastOffset, RecordState state, int deliveryCount) {
        this.firstOffset = firstOffset;
        this.lastOffset = lastOffset;
        this.state = state;
        this.deliveryCount = deliveryCount;
    }

    int size() {
        return (int) (lastOffset - firstOffset + 1);
    }

    /// Whether the records can be delivered.
    boolean isAvailable() {
        return state == RecordState.AVAILABLE && change == null;
    }

    boolean isSettled() {
        return state.isFinal() && change == null;
    }

    /// Splits off and returns the part of this range within `[from, to]`, which must not be empty.
    RecordRange within(long from, long to) {
        RecordRange part = this;
        if (firstOffset < from) {
            splitBefore(from);
            part = Objects.requireNonNull(next);
        }
        if (part.lastOffset > to) {
            part.splitBefore(to + 1);
        }
        return part;
    }

    private void splitBefore(long offset) {
        var rest = new RecordRange(offset, lastOffset, state, deliveryCount);
        rest.member = member;
        rest.lockedUntilMs = lockedUntilMs;
        rest.change = change;
        rest.isPermanentlyArchived = isPermanentlyArchived;
        rest.cause = cause;
        rest.next = next;
        lastOffset = offset - 1;
        next = rest;
    }

    /// Merges the following ranges into this one while they have the same state.
    @SuppressWarnings("ReferenceEquality") // Changes are compared by identity.
    void mergeNext() {
        for (RecordRange other = next;
                other != null
                        && other.state == state
                        && other.change == change
                        && other.deliveryCount == deliveryCount
                        && other.lockedUntilMs == lockedUntilMs
                        && other.isPermanentlyArchived == isPermanentlyArchived
                        && other.cause == cause
                        && other.member.equals(member);
                other = next) {
            lastOffset = other.lastOffset;
            next = other.next;
        }
    }
}
