package dev.odradek.broker.share;

import dev.odradek.base.check.OwnedBy;
import org.jspecify.annotations.Nullable;

/// Records that were first delivered together. The batch is a single [RecordRange] until the states
/// of its records diverge.
@OwnedBy("its InFlightRecords")
final class InFlightBatch {
    private final long firstOffset;
    private final long lastOffset;
    private final RecordRange ranges;

    InFlightBatch(RecordRange all) {
        this.firstOffset = all.firstOffset;
        this.lastOffset = all.lastOffset;
        this.ranges = all;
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

    /// Returns the head of the linked list of ranges.
    RecordRange ranges() {
        return ranges;
    }

    /// Merges adjacent ranges that have the same state.
    void mergeRanges() {
        for (RecordRange each = ranges; each != null; each = each.next) {
            each.mergeNext();
        }
    }

    /// Returns the first range that is available for delivery, or null.
    @Nullable RecordRange firstAvailable() {
        for (RecordRange each = ranges; each != null; each = each.next) {
            if (each.isAvailable()) {
                return each;
            }
        }
        return null;
    }

    /// Returns the last offset up to which all records are settled ([RecordRange#isSettled]), or
    /// `firstOffset - 1` if the first record is not.
    long settledUntil() {
        long until = firstOffset - 1;
        for (RecordRange each = ranges; each != null && each.isSettled(); each = each.next) {
            until = each.lastOffset;
        }
        return until;
    }

    @Override
    public String toString() {
        var text = new StringBuilder("batch ").append(firstOffset).append("..").append(lastOffset);
        for (RecordRange each = ranges; each != null; each = each.next) {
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
