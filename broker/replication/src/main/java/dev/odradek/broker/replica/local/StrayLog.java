package dev.odradek.broker.replica.local;

import dev.odradek.log.PartitionLog;
import dev.odradek.log.epoch.EpochEndOffset;
import dev.odradek.log.epoch.LeaderEpochs;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;

/// A log that was no longer assigned to this broker when it started. Any of its records may have
/// been acknowledged, because the checkpoint of the high watermark lags.
///
/// @param startOffset the first local offset
public record StrayLog(
        TopicPartition partition,
        Uuid topicId,
        long startOffset,
        long endOffset,
        LeaderEpochs epochs) {

    static StrayLog of(PartitionLog log) {
        return new StrayLog(
                log.topicPartition(),
                log.topicId(),
                log.localStartOffset(),
                log.logEndOffset(),
                log.epochs());
    }

    /// Returns the leader epoch of the last record, or -1 if it is unknown.
    int lastEpoch() {
        return epochs.epochForOffset(endOffset - 1);
    }

    /// Returns the offset up to which this log is known to match one in which `epoch` ends at
    /// `epochEnd`.
    long sharedEnd(int epoch, long epochEnd) {
        return epochs.endOffsetFor(epoch, endOffset) instanceof EpochEndOffset own
                        && own.epoch() == epoch
                ? Math.clamp(Math.min(own.endOffset(), epochEnd), startOffset, endOffset)
                : startOffset;
    }
}
