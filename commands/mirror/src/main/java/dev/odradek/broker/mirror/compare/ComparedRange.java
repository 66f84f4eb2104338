package dev.odradek.broker.mirror.compare;

import dev.odradek.wire.TopicPartition;

/// The offsets `[from, until)` of a partition, which both clusters have.
///
/// @param isCompacted whether the topic is compacted in either cluster
/// @param batchBytesMax the source's size limit for a batch, or 0 if it is unknown
record ComparedRange(
        TopicPartition partition,
        long from,
        long until,
        TargetState state,
        boolean isCompacted,
        long batchBytesMax) {
    long size() {
        return Math.max(0, until - from);
    }

    ComparedRange startingAt(long offset) {
        return new ComparedRange(partition, offset, until, state, isCompacted, batchBytesMax);
    }
}
