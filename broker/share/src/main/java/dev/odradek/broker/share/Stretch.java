package dev.odradek.broker.share;

import dev.odradek.base.check.OwnedBy;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Neighbouring records of a batch that are in the same state; the batch links its stretches in the
/// order of their offsets.
@OwnedBy("its InFlightRecords")
final class Stretch {
    /// Of records that nobody has acquired.
    static final String NOBODY = "";

    long firstOffset;
    long lastOffset;
    RecordState state;
    int deliveryCount;
    String member = NOBODY;

    /// Until when `member` has them; 0 when nobody does.
    long lockedUntilMs;

    /// What has brought them into their state and is not written yet; null when all is written.
    @Nullable StateChange change;

    /// Whether they stay archived, even if `change` cannot be written.
    boolean isArchivedForGood;

    @Nullable Stretch next;

    Stretch(long firstOffset, long lastOffset, RecordState state, int deliveryCount) {
        this.firstOffset = firstOffset;
        this.lastOffset = lastOffset;
        this.state = state;
        this.deliveryCount = deliveryCount;
    }

    int size() {
        return (int) (lastOffset - firstOffset + 1);
    }

    /// Whether they can be handed out.
    boolean isAvailable() {
        return state == RecordState.AVAILABLE && change == null;
    }

    boolean isSettled() {
        return state.isFinal() && change == null;
    }

    /// The part of it within `[from, to]`, which must not be empty, as a stretch of its own.
    Stretch within(long from, long to) {
        Stretch part = this;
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
        var rest = new Stretch(offset, lastOffset, state, deliveryCount);
        rest.member = member;
        rest.lockedUntilMs = lockedUntilMs;
        rest.change = change;
        rest.isArchivedForGood = isArchivedForGood;
        rest.next = next;
        lastOffset = offset - 1;
        next = rest;
    }

    /// Takes the next ones in while they are in the same state.
    @SuppressWarnings("ReferenceEquality") // that very change
    void joinNext() {
        for (Stretch other = next;
                other != null
                        && other.state == state
                        && other.change == change
                        && other.deliveryCount == deliveryCount
                        && other.lockedUntilMs == lockedUntilMs
                        && other.isArchivedForGood == isArchivedForGood
                        && other.member.equals(member);
                other = next) {
            lastOffset = other.lastOffset;
            next = other.next;
        }
    }
}
