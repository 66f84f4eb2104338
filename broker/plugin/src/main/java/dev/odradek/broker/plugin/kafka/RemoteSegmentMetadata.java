package dev.odradek.broker.plugin.kafka;

import dev.odradek.log.epoch.EpochEntry;
import dev.odradek.log.remote.CustomMetadata;
import dev.odradek.log.remote.RemotePartitionId;
import dev.odradek.log.remote.RemoteSegment;
import dev.odradek.log.remote.SegmentState;
import java.util.Optional;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentId;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadataUpdate;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentState;
import org.jspecify.annotations.Nullable;

/// Converts the metadata of remote segments to and from Kafka's classes.
final class RemoteSegmentMetadata {
    private RemoteSegmentMetadata() {}

    static TopicIdPartition toKafka(RemotePartitionId partition) {
        return new TopicIdPartition(
                KafkaUuids.toKafka(partition.topicId()), partition.partition(), partition.topic());
    }

    static RemoteLogSegmentMetadata toKafka(RemoteSegment segment) {
        return new RemoteLogSegmentMetadata(
                id(segment),
                segment.startOffset(),
                segment.endOffset(),
                segment.maxTimestampMs(),
                segment.brokerId(),
                segment.eventTimestampMs(),
                segment.sizeBytes(),
                customMetadata(segment),
                state(segment),
                segment.epochs().stream()
                        .collect(Collectors.toMap(EpochEntry::epoch, EpochEntry::startOffset)),
                segment.transactionIndexEmpty());
    }

    /// Returns the change that moves a known segment to the state of `segment`.
    static RemoteLogSegmentMetadataUpdate toUpdate(RemoteSegment segment) {
        return new RemoteLogSegmentMetadataUpdate(
                id(segment),
                segment.eventTimestampMs(),
                customMetadata(segment),
                state(segment),
                segment.brokerId());
    }

    static RemoteSegment fromKafka(RemotePartitionId partition, RemoteLogSegmentMetadata metadata) {
        return new RemoteSegment(
                partition,
                KafkaUuids.fromKafka(metadata.remoteLogSegmentId().id()),
                metadata.startOffset(),
                metadata.endOffset(),
                metadata.maxTimestampMs(),
                metadata.segmentSizeInBytes(),
                metadata.segmentLeaderEpochs().entrySet().stream()
                        .map(epoch -> new EpochEntry(epoch.getKey(), epoch.getValue()))
                        .toList(),
                metadata.isTxnIdxEmpty(),
                fromKafka(metadata.customMetadata()),
                SegmentState.values()[metadata.state().id()],
                metadata.brokerId(),
                metadata.eventTimestampMs());
    }

    static @Nullable CustomMetadata fromKafka(
            Optional<RemoteLogSegmentMetadata.CustomMetadata> custom) {
        return custom.map(present -> new CustomMetadata(present.value())).orElse(null);
    }

    private static RemoteLogSegmentId id(RemoteSegment segment) {
        return new RemoteLogSegmentId(
                toKafka(segment.partition()), KafkaUuids.toKafka(segment.id()));
    }

    private static Optional<RemoteLogSegmentMetadata.CustomMetadata> customMetadata(
            RemoteSegment segment) {
        return Optional.ofNullable(segment.customMetadata())
                .map(custom -> new RemoteLogSegmentMetadata.CustomMetadata(custom.bytes()));
    }

    private static RemoteLogSegmentState state(RemoteSegment segment) {
        return RemoteLogSegmentState.forId((byte) segment.state().ordinal());
    }
}
