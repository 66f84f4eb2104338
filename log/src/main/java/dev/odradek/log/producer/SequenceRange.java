package dev.odradek.log.producer;

import dev.odradek.wire.record.BatchLayout;

/// The metadata of one retained batch of a producer.
///
/// @param lastSequence the sequence number of the last record
/// @param lastOffset the offset of the last record
/// @param offsetDelta the last offset minus the first offset
/// @param timestampMs the maximum timestamp, epoch ms
public record SequenceRange(int lastSequence, long lastOffset, int offsetDelta, long timestampMs) {
    /// Returns the sequence number of the first record. Sequence numbers wrap to 0 after 2^31-1.
    public int firstSequence() {
        return lastSequence == BatchLayout.NO_SEQUENCE
                ? BatchLayout.NO_SEQUENCE
                : (lastSequence - offsetDelta) & Integer.MAX_VALUE;
    }

    public long firstOffset() {
        return lastOffset - offsetDelta;
    }
}
