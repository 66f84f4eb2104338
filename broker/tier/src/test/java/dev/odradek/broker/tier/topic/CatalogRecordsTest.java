package dev.odradek.broker.tier.topic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.log.epoch.EpochEntry;
import dev.odradek.log.remote.CustomMetadata;
import dev.odradek.log.remote.RemotePartitionId;
import dev.odradek.log.remote.RemoteSegment;
import dev.odradek.log.remote.SegmentState;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.MalformedMessageException;
import dev.odradek.wire.codec.Uuid;
import io.netty.buffer.Unpooled;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.server.log.remote.metadata.storage.RemoteLogMetadataTopicPartitioner;
import org.apache.kafka.server.log.remote.metadata.storage.RemoteLogSegmentMetadataSnapshot;
import org.apache.kafka.server.log.remote.metadata.storage.serialization.RemoteLogMetadataSerde;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentId;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadataUpdate;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentState;
import org.apache.kafka.server.log.remote.storage.RemotePartitionDeleteMetadata;
import org.apache.kafka.server.log.remote.storage.RemotePartitionDeleteState;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class CatalogRecordsTest {
    private final RemoteLogMetadataSerde kafka = new RemoteLogMetadataSerde();
    private final Random random = new Random(1);

    private Uuid uuid() {
        return new Uuid(random.nextLong(), random.nextLong());
    }

    private RemoteSegment segment(SegmentState state) {
        var partition =
                new RemotePartitionId(
                        uuid(),
                        new TopicPartition("topic-" + random.nextInt(), random.nextInt(10_000)));
        long start = random.nextLong(1L << 50);
        List<EpochEntry> epochs =
                IntStream.rangeClosed(0, random.nextInt(40))
                        .mapToObj(i -> new EpochEntry(7 * i, start + i))
                        .toList();
        byte[] custom = new byte[random.nextInt(200)];
        random.nextBytes(custom);
        return new RemoteSegment(
                partition,
                uuid(),
                start,
                start + 100,
                random.nextLong(-1, Long.MAX_VALUE),
                random.nextInt(Integer.MAX_VALUE),
                epochs,
                random.nextBoolean(),
                random.nextBoolean() ? new CustomMetadata(custom) : null,
                state,
                random.nextInt(1000),
                random.nextLong(Long.MAX_VALUE));
    }

    private static org.apache.kafka.common.Uuid toKafka(Uuid id) {
        return new org.apache.kafka.common.Uuid(
                id.mostSignificantBits(), id.leastSignificantBits());
    }

    private static TopicIdPartition toKafka(RemotePartitionId partition) {
        return new TopicIdPartition(
                toKafka(partition.topicId()), partition.partition(), partition.topic());
    }

    private static RemoteLogSegmentMetadata toKafka(RemoteSegment segment) {
        return new RemoteLogSegmentMetadata(
                new RemoteLogSegmentId(toKafka(segment.partition()), toKafka(segment.id())),
                segment.startOffset(),
                segment.endOffset(),
                segment.maxTimestampMs(),
                segment.brokerId(),
                segment.eventTimestampMs(),
                segment.sizeBytes(),
                Optional.ofNullable(segment.customMetadata())
                        .map(custom -> new RemoteLogSegmentMetadata.CustomMetadata(custom.bytes())),
                RemoteLogSegmentState.valueOf(segment.state().name().replace("_", "_SEGMENT_")),
                segment.epochs().stream()
                        .collect(Collectors.toMap(EpochEntry::epoch, EpochEntry::startOffset)),
                segment.transactionIndexEmpty());
    }

    private static @Nullable CatalogRecord decode(byte[] value) {
        return CatalogRecords.decode(Unpooled.wrappedBuffer(value), UnaryOperator.identity());
    }

    @ParameterizedTest
    @EnumSource
    void encodesAndDecodesKafkasBytes(SegmentState state) {
        for (int i = 0; i < 200; i++) {
            RemoteSegment segment = segment(state);
            RemoteLogSegmentMetadata theirs = toKafka(segment);
            byte[] expected =
                    kafka.serialize(
                            state == SegmentState.COPY_STARTED
                                    ? theirs
                                    : new RemoteLogSegmentMetadataUpdate(
                                            theirs.remoteLogSegmentId(),
                                            theirs.eventTimestampMs(),
                                            theirs.customMetadata(),
                                            theirs.state(),
                                            theirs.brokerId()));

            assertThat(CatalogRecords.encode(segment)).isEqualTo(expected);
            assertThat(decode(expected)).isEqualTo(recordOf(segment));
        }
    }

    @ParameterizedTest
    @EnumSource
    void deletesAPartitionOnlyWhenItsDeletionHasFinished(RemotePartitionDeleteState state) {
        RemotePartitionId partition = segment(SegmentState.COPY_STARTED).partition();

        CatalogRecord record =
                decode(
                        kafka.serialize(
                                new RemotePartitionDeleteMetadata(
                                        toKafka(partition), state, 1, 2)));

        assertThat(record)
                .isEqualTo(
                        state == RemotePartitionDeleteState.DELETE_PARTITION_FINISHED
                                ? new CatalogRecord.PartitionDeleted(partition)
                                : null);
    }

    @Test
    void ignoresSnapshotRecords() {
        var snapshot =
                new RemoteLogSegmentMetadataSnapshot(
                        toKafka(uuid()),
                        0,
                        9,
                        1,
                        1,
                        1,
                        100,
                        Optional.empty(),
                        RemoteLogSegmentState.COPY_SEGMENT_FINISHED,
                        Map.of(0, 0L),
                        true);

        assertThat(decode(kafka.serialize(snapshot))).isNull();
    }

    @Test
    void choosesKafkasPartition() {
        for (int i = 0; i < 2_000; i++) {
            RemotePartitionId partition = segment(SegmentState.COPY_STARTED).partition();
            int count = random.nextInt(1, 100);

            assertThat(CatalogRecords.partitionOf(partition, count))
                    .isEqualTo(
                            new RemoteLogMetadataTopicPartitioner(count)
                                    .metadataPartition(toKafka(partition)));
        }
    }

    @Test
    void rejectsTruncatedRecords() {
        byte[] value = CatalogRecords.encode(segment(SegmentState.COPY_STARTED));
        for (int size = 0; size < value.length; size++) {
            byte[] truncated = Arrays.copyOf(value, size);
            assertThatThrownBy(() -> decode(truncated))
                    .isInstanceOf(MalformedMessageException.class);
        }
    }

    @Test
    void doesNotEncodeASegmentThatKafkaCannotRead() {
        var withoutEpochs =
                new RemoteSegment(
                        segment(SegmentState.COPY_STARTED).partition(),
                        uuid(),
                        0,
                        9,
                        0,
                        1,
                        List.of(),
                        true,
                        null,
                        SegmentState.COPY_STARTED,
                        1,
                        1);

        assertThatThrownBy(() -> toKafka(withoutEpochs))
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> CatalogRecords.encode(withoutEpochs))
                .isInstanceOf(IllegalArgumentException.class);
    }

    /// Returns the record that announces the state of a segment.
    private static CatalogRecord recordOf(RemoteSegment segment) {
        return segment.state() == SegmentState.COPY_STARTED
                ? new CatalogRecord.SegmentAdded(segment)
                : new CatalogRecord.SegmentUpdated(
                        segment.partition(),
                        segment.id(),
                        segment.state(),
                        segment.customMetadata(),
                        segment.brokerId(),
                        segment.eventTimestampMs());
    }
}
