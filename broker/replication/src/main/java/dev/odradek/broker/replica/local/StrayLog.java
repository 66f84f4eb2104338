package dev.odradek.broker.replica.local;

import dev.odradek.log.PartitionLog;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;

/// A log that was no longer assigned to this broker when it started.
///
/// @param lastOffset the last offset known to be committed, or else the first one; -1 if the log
///   has no local records
/// @param lastEpoch the leader epoch of that offset, or -1 if it is unknown
public record StrayLog(TopicPartition partition, Uuid topicId, long lastOffset, int lastEpoch) {
    static StrayLog of(PartitionLog log) {
        long start = log.localStartOffset();
        long last = log.logEndOffset() == start ? -1 : Math.max(start, log.highWatermark() - 1);
        return new StrayLog(
                log.topicPartition(), log.topicId(), last, log.epochs().epochForOffset(last));
    }

    /// Whether a log in which `epoch` ends at `endOffset` continues this one.
    boolean isContinuedBy(int epoch, long endOffset) {
        return lastOffset < 0 || (epoch == lastEpoch && endOffset > lastOffset);
    }
}
