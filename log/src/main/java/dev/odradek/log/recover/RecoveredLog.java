package dev.odradek.log.recover;

import dev.odradek.log.epoch.LeaderEpochs;
import dev.odradek.log.producer.ProducerStates;
import dev.odradek.log.segment.Segment;
import java.util.List;

/// A recovered log that is ready for use.
///
/// @param segments at least one; the indexes of the last segment are in memory
/// @param producers the producer state as of `logEndOffset`
/// @param scannedBytes the bytes that were scanned because they could not be trusted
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
    /// Returns a copy with the given durability of the partition directory.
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
