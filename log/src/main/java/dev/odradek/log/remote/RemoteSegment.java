package dev.odradek.log.remote;

import dev.odradek.log.epoch.EpochEntry;
import dev.odradek.log.epoch.LeaderEpochs;
import dev.odradek.wire.codec.Uuid;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The metadata of one copy of a segment in remote storage.
///
/// @param id unique for each attempt to copy, so copies of the same records never share objects
/// @param endOffset the last offset, inclusive
/// @param maxTimestampMs the largest record timestamp in epoch ms, or -1
/// @param epochs the leader epochs of the segment's offsets, in ascending order
/// @param transactionIndexEmpty whether the segment is known to have no transaction index. Releases
///   before Kafka 4.0 did not record this, so the index may also be absent if it is false
/// @param brokerId the broker that made the latest state change
/// @param eventTimestampMs the time of that change in epoch ms
public record RemoteSegment(
        RemotePartitionId partition,
        Uuid id,
        long startOffset,
        long endOffset,
        long maxTimestampMs,
        int sizeBytes,
        List<EpochEntry> epochs,
        boolean transactionIndexEmpty,
        @Nullable CustomMetadata customMetadata,
        SegmentState state,
        int brokerId,
        long eventTimestampMs) {
    public RemoteSegment {
        epochs = List.copyOf(epochs);
    }

    /// Returns this segment after a state change by `byBrokerId` at `nowMs`.
    public RemoteSegment withState(SegmentState next, int byBrokerId, long nowMs) {
        return new RemoteSegment(
                partition,
                id,
                startOffset,
                endOffset,
                maxTimestampMs,
                sizeBytes,
                epochs,
                transactionIndexEmpty,
                customMetadata,
                next,
                byBrokerId,
                nowMs);
    }

    /// Returns this segment as a log that starts at `offset` would record it: without the leader
    /// epochs of earlier records.
    public RemoteSegment withEpochsFrom(long offset) {
        return new RemoteSegment(
                partition,
                id,
                startOffset,
                endOffset,
                maxTimestampMs,
                sizeBytes,
                LeaderEpochs.of(epochs).truncateFromStart(offset).entries(),
                transactionIndexEmpty,
                customMetadata,
                state,
                brokerId,
                eventTimestampMs);
    }

    public RemoteSegment withCustomMetadata(@Nullable CustomMetadata other) {
        return new RemoteSegment(
                partition,
                id,
                startOffset,
                endOffset,
                maxTimestampMs,
                sizeBytes,
                epochs,
                transactionIndexEmpty,
                other,
                state,
                brokerId,
                eventTimestampMs);
    }

    @Override
    public String toString() {
        return "segment "
                + id
                + " of "
                + partition
                + " (offsets "
                + startOffset
                + " to "
                + endOffset
                + ")";
    }
}
