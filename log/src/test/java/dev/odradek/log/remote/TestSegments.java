package dev.odradek.log.remote;

import dev.odradek.log.epoch.EpochEntry;
import dev.odradek.log.epoch.LeaderEpochs;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/// Creates remote segments with one byte per offset, whose timestamp is their end offset.
final class TestSegments {
    private static final RemotePartitionId PARTITION =
            new RemotePartitionId(new Uuid(1, 2), new TopicPartition("orders", 0));
    private static final AtomicLong ids = new AtomicLong();

    private TestSegments() {}

    /// Returns a finished copy of records in epoch 0.
    static RemoteSegment segment(long startOffset, long endOffset) {
        return segment(startOffset, endOffset, List.of(new EpochEntry(0, startOffset)));
    }

    static RemoteSegment segment(long startOffset, long endOffset, List<EpochEntry> epochs) {
        return new RemoteSegment(
                PARTITION,
                new Uuid(0, ids.incrementAndGet()),
                startOffset,
                endOffset,
                endOffset,
                (int) (endOffset + 1 - startOffset),
                epochs,
                true,
                null,
                SegmentState.COPY_FINISHED,
                1,
                0);
    }

    static RemoteSegments of(RemoteSegment... segments) {
        RemoteSegments all = RemoteSegments.EMPTY;
        for (RemoteSegment segment : segments) {
            all = all.with(segment);
        }
        return all;
    }

    /// Returns the epochs 0, 1 and so on, with these start offsets.
    static LeaderEpochs epochs(long... startOffsets) {
        return LeaderEpochs.of(
                IntStream.range(0, startOffsets.length)
                        .mapToObj(epoch -> new EpochEntry(epoch, startOffsets[epoch]))
                        .toList());
    }
}
