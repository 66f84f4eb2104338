package dev.odradek.broker.partition;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.log.ClosedSegment;
import dev.odradek.log.LogConfig;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.TieringConfig;
import dev.odradek.log.remote.IndexType;
import dev.odradek.log.remote.RemotePartitionId;
import dev.odradek.log.remote.RemoteSegment;
import dev.odradek.log.remote.SegmentState;
import dev.odradek.log.retain.RetentionConfig;
import dev.odradek.wire.codec.Uuid;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.EnumMap;
import java.util.Map;

/// Performs the steps of tiering on a log, as a test directs.
public final class TestTiering {
    /// Keeps all records, but none locally once they are tiered.
    public static final LogConfig CONFIG =
            LogConfig.defaults()
                    .with(new RetentionConfig(true, -1, -1, 60_000))
                    .with(new TieringConfig(true, false, false, -1, 0, 0, -1));

    /// The finished copy of a segment.
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Copy(RemoteSegment segment, byte[] records, Map<IndexType, byte[]> indexes) {
        public byte[] index(IndexType type) {
            return requireNonNull(indexes.get(type));
        }
    }

    private TestTiering() {}

    public static RemoteTier tier(RemoteLookups lookups) {
        return new RemoteTier(RemoteStatus.NONE, lookups, RemoteReader.NONE);
    }

    /// Rolls the active segment, whose records must be stable, and copies it.
    public static Copy rollAndCopy(PartitionLog log) {
        long startOffset = log.activeSegmentBaseOffset();
        log.roll();
        try (var closed = (ClosedSegment) log.tiering().nextToCopy(startOffset)) {
            var records = new byte[closed.sizeBytes()];
            closed.records().read(ByteBuffer.wrap(records), 0);
            Map<IndexType, byte[]> indexes = new EnumMap<>(IndexType.class);
            for (IndexType type : IndexType.values()) {
                byte[] index = closed.index(type);
                if (index != null) {
                    indexes.put(type, index);
                }
            }
            var segment =
                    new RemoteSegment(
                            new RemotePartitionId(log.topicId(), log.topicPartition()),
                            new Uuid(
                                    1_000L * log.topicPartition().partition() + log.latestEpoch(),
                                    closed.endOffset()),
                            closed.startOffset(),
                            closed.endOffset(),
                            closed.maxTimestampMs(),
                            closed.sizeBytes(),
                            closed.epochs(),
                            closed.transactionIndexEmpty(),
                            null,
                            SegmentState.COPY_FINISHED,
                            TestLogs.BROKER,
                            0);
            return new Copy(segment, records, indexes);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Deletes the local segments below `offset`, which is the base offset of a segment.
    public static void deleteLocally(PartitionLog log, long offset) {
        log.tiering().tieredUpTo(offset - 1);
        log.maintenance().applyRetention();
        assertThat(log.localStartOffset()).isEqualTo(offset);
    }
}
