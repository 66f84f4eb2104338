package dev.odradek.log.recover;

import dev.odradek.base.check.Invariant;
import dev.odradek.log.epoch.LeaderEpochs;
import dev.odradek.log.producer.ProducerStates;
import dev.odradek.log.segment.Segment;
import java.util.List;

/// A recovered log that is ready for use.
///
/// @param segments at least one; the indexes of the last segment are in memory
/// @param producers the producer state as of `logEndOffset`
/// @param scannedBytes the bytes that were read to validate segments or to rebuild indexes and
///   producer state
/// @param truncatedBytes the bytes that were truncated or remain unreadable
/// @param directoryDurable whether the partition directory, its `partition.metadata` and their
///   directory entries are durable
public record RecoveredLog(
        List<Segment> segments,
        ProducerStates producers,
        LeaderEpochs epochs,
        long logStartOffset,
        long logEndOffset,
        long recoveryPoint,
        long scannedBytes,
        long truncatedBytes,
        boolean directoryDurable) {
    public RecoveredLog {
        Segment last = segments.getLast();
        for (int i = 1; i < segments.size(); i++) {
            Invariant.check(
                    segments.get(i - 1).baseOffset() < segments.get(i).baseOffset(),
                    "The recovered segments are out of order");
        }
        Invariant.check(
                logStartOffset <= logEndOffset
                        && recoveryPoint <= logEndOffset
                        && (last.baseOffset() <= logEndOffset || last.sizeBytes() == 0),
                "The recovered log ends at offset %d, below its start offset %d, its recovery point %d or its last segment %d",
                logEndOffset,
                logStartOffset,
                recoveryPoint,
                last.baseOffset());
        Invariant.check(
                epochs.entries().stream()
                        .allMatch(each ->
                                each.startOffset() >= logStartOffset
                                        && each.startOffset() <= logEndOffset),
                "The recovered log has offsets %d to %d, but the leader epochs %s",
                logStartOffset,
                logEndOffset,
                epochs);
    }

    public RecoveredLog directoryDurable(boolean durable) {
        return new RecoveredLog(
                segments,
                producers,
                epochs,
                logStartOffset,
                logEndOffset,
                recoveryPoint,
                scannedBytes,
                truncatedBytes,
                durable);
    }
}
