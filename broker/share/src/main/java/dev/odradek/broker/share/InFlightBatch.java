package dev.odradek.broker.share;

import dev.odradek.base.check.OwnedBy;
import org.jspecify.annotations.Nullable;

/// Records that were handed out together for the first time. One stretch, until a part of them is
/// treated in another way.
@OwnedBy("its InFlightRecords")
final class InFlightBatch {
    private final long firstOffset;
    private final long lastOffset;
    private final Stretch stretches;

    InFlightBatch(Stretch all) {
        this.firstOffset = all.firstOffset;
        this.lastOffset = all.lastOffset;
        this.stretches = all;
    }

    long firstOffset() {
        return firstOffset;
    }

    long lastOffset() {
        return lastOffset;
    }

    int size() {
        return (int) (lastOffset - firstOffset + 1);
    }

    /// The first of them.
    Stretch stretches() {
        return stretches;
    }

    /// Joins neighbours that have come into the same state.
    void join() {
        for (Stretch each = stretches; each != null; each = each.next) {
            each.joinNext();
        }
    }

    /// The first record that can be handed out; null when there is none.
    @Nullable Stretch firstAvailable() {
        for (Stretch each = stretches; each != null; each = each.next) {
            if (each.isAvailable()) {
                return each;
            }
        }
        return null;
    }

    /// The last record up to which nothing is left to do; one before the first when there is none.
    long settledUntil() {
        long until = firstOffset - 1;
        for (Stretch each = stretches; each != null && each.isSettled(); each = each.next) {
            until = each.lastOffset;
        }
        return until;
    }

    @Override
    public String toString() {
        var text = new StringBuilder("batch ").append(firstOffset).append("..").append(lastOffset);
        for (Stretch each = stretches; each != null; each = each.next) {
            text.append(' ')
                    .append(each.firstOffset)
                    .append(':')
                    .append(each.state)
                    .append('/')
                    .append(each.deliveryCount);
        }
        return text.toString();
    }
}
