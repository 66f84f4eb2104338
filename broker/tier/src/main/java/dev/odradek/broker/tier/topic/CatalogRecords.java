package dev.odradek.broker.tier.topic;

import dev.odradek.broker.tier.topic.CatalogRecord.PartitionDeleted;
import dev.odradek.broker.tier.topic.CatalogRecord.SegmentAdded;
import dev.odradek.broker.tier.topic.CatalogRecord.SegmentUpdated;
import dev.odradek.log.epoch.EpochEntry;
import dev.odradek.log.remote.CustomMetadata;
import dev.odradek.log.remote.RemotePartitionId;
import dev.odradek.log.remote.RemoteSegment;
import dev.odradek.log.remote.SegmentState;
import dev.odradek.raft.record.RecordSerde;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.MalformedMessageException;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.MessageReader;
import dev.odradek.wire.codec.UnsupportedVersionException;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.metadata.RemoteLogSegmentMetadataRecord;
import dev.odradek.wire.metadata.RemoteLogSegmentMetadataSnapshotRecord;
import dev.odradek.wire.metadata.RemoteLogSegmentMetadataUpdateRecord;
import dev.odradek.wire.metadata.RemotePartitionDeleteMetadataRecord;
import dev.odradek.wire.record.Murmur2;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The format of `__remote_log_metadata`: how records are encoded, and in which of its partitions
/// they are stored. Source: Kafka 4.4.0 RemoteLogMetadataSerde, RemoteLogMetadataTopicPartitioner.
public final class CatalogRecords {
    private static final int FRAME_VERSION = 1;
    private static final short VERSION = 0;

    /// The state of a RemotePartitionDeleteMetadataRecord once all segments are deleted.
    private static final byte DELETE_PARTITION_FINISHED = 2;

    private static final List<SegmentState> STATES = List.of(SegmentState.values());

    private static final String INVALID = " has an invalid offset range or no leader epoch";

    private CatalogRecords() {}

    /// Returns the partition of `__remote_log_metadata` that holds the records of `partition`.
    ///
    /// @param count the number of partitions of `__remote_log_metadata`
    public static int partitionOf(RemotePartitionId partition, int count) {
        Uuid id = partition.topicId();
        int hash =
                Objects.hash(
                        id.leastSignificantBits(), id.mostSignificantBits(), partition.partition());
        return Murmur2.partitionOf(ByteBuffer.allocate(Integer.BYTES).putInt(hash).array(), count);
    }

    /// Returns the value of the record that announces the state of a segment. Records have no key.
    ///
    /// @throws IllegalArgumentException unless the segment [#isEncodable]
    public static byte[] encode(RemoteSegment segment) {
        if (!isEncodable(segment)) {
            throw new IllegalArgumentException(segment + INVALID);
        }
        Message message =
                segment.state() == SegmentState.COPY_STARTED ? added(segment) : updated(segment);
        ByteBuf value = Unpooled.buffer();
        RecordSerde.write(new VersionedRecord(message, VERSION), value);
        return ByteBufUtil.getBytes(value);
    }

    /// Whether a segment has a valid offset range and a leader epoch, as Kafka's reader requires.
    public static boolean isEncodable(RemoteSegment segment) {
        return segment.startOffset() >= 0
                && segment.endOffset() >= segment.startOffset()
                && !segment.epochs().isEmpty();
    }

    private static Message added(RemoteSegment segment) {
        var record =
                new RemoteLogSegmentMetadataRecord()
                        .startOffset(segment.startOffset())
                        .endOffset(segment.endOffset())
                        .brokerId(segment.brokerId())
                        .maxTimestampMs(segment.maxTimestampMs())
                        .eventTimestampMs(segment.eventTimestampMs())
                        .segmentSizeInBytes(segment.sizeBytes())
                        .customMetadata(bytesOf(segment.customMetadata()))
                        .remoteLogSegmentState(idOf(segment.state()))
                        .txnIndexEmpty(segment.transactionIndexEmpty());
        RemotePartitionId partition = segment.partition();
        record.remoteLogSegmentId()
                .id(segment.id())
                .topicIdPartition()
                .name(partition.topic())
                .id(partition.topicId())
                .partition(partition.partition());
        for (EpochEntry epoch : segment.epochs()) {
            record.segmentLeaderEpochs()
                    .add(
                            new RemoteLogSegmentMetadataRecord.SegmentLeaderEpochEntry()
                                    .leaderEpoch(epoch.epoch())
                                    .offset(epoch.startOffset()));
        }
        return record;
    }

    private static Message updated(RemoteSegment segment) {
        var record =
                new RemoteLogSegmentMetadataUpdateRecord()
                        .brokerId(segment.brokerId())
                        .eventTimestampMs(segment.eventTimestampMs())
                        .customMetadata(bytesOf(segment.customMetadata()))
                        .remoteLogSegmentState(idOf(segment.state()));
        RemotePartitionId partition = segment.partition();
        record.remoteLogSegmentId()
                .id(segment.id())
                .topicIdPartition()
                .name(partition.topic())
                .id(partition.topicId())
                .partition(partition.partition());
        return record;
    }

    /// Decodes the readable bytes of a record's value.
    ///
    /// @param intern returns the instance to use for a partition ID, so that segments can share it
    /// @return null for a record that changes no segment: a snapshot record, which names no
    ///   partition, or an early stage of a partition's deletion
    /// @throws MalformedMessageException if the bytes are not a valid record
    /// @throws UnsupportedVersionException if a later release wrote the record
    public static @Nullable CatalogRecord decode(
            ByteBuf value, UnaryOperator<RemotePartitionId> intern) {
        var reader = new MessageReader(value);
        if (reader.readUnsignedVarint() != FRAME_VERSION) {
            throw new MalformedMessageException(0, "unknown frame version");
        }
        int type = reader.readUnsignedVarint();
        int version = reader.readUnsignedVarint();
        if (type < 0 || type > RemoteLogSegmentMetadataSnapshotRecord.API_KEY) {
            throw new MalformedMessageException(0, "unknown record type " + type);
        }
        if (version != VERSION) {
            throw new UnsupportedVersionException(
                    "record type " + type + " has the unsupported version " + version);
        }
        return switch (type) {
            case RemoteLogSegmentMetadataRecord.API_KEY ->
                    from(RemoteLogSegmentMetadataRecord.read(reader, VERSION), intern);
            case RemoteLogSegmentMetadataUpdateRecord.API_KEY ->
                    from(RemoteLogSegmentMetadataUpdateRecord.read(reader, VERSION), intern);
            case RemotePartitionDeleteMetadataRecord.API_KEY ->
                    from(RemotePartitionDeleteMetadataRecord.read(reader, VERSION), intern);
            default -> null;
        };
    }

    private static CatalogRecord from(
            RemoteLogSegmentMetadataRecord record, UnaryOperator<RemotePartitionId> intern) {
        var owner = record.remoteLogSegmentId().topicIdPartition();
        var epochs = new ArrayList<EpochEntry>(record.segmentLeaderEpochs().size());
        for (var epoch : record.segmentLeaderEpochs()) {
            epochs.add(new EpochEntry(epoch.leaderEpoch(), epoch.offset()));
        }
        epochs.sort(Comparator.comparingInt(EpochEntry::epoch));
        var segment =
                new RemoteSegment(
                        intern.apply(partitionId(owner.id(), owner.name(), owner.partition())),
                        record.remoteLogSegmentId().id(),
                        record.startOffset(),
                        record.endOffset(),
                        record.maxTimestampMs(),
                        record.segmentSizeInBytes(),
                        epochs,
                        record.txnIndexEmpty(),
                        customMetadata(record.customMetadata()),
                        state(record.remoteLogSegmentState()),
                        record.brokerId(),
                        record.eventTimestampMs());
        if (!isEncodable(segment)) {
            throw new MalformedMessageException(0, segment + INVALID);
        }
        return new SegmentAdded(segment);
    }

    private static CatalogRecord from(
            RemoteLogSegmentMetadataUpdateRecord record, UnaryOperator<RemotePartitionId> intern) {
        var owner = record.remoteLogSegmentId().topicIdPartition();
        return new SegmentUpdated(
                intern.apply(partitionId(owner.id(), owner.name(), owner.partition())),
                record.remoteLogSegmentId().id(),
                state(record.remoteLogSegmentState()),
                customMetadata(record.customMetadata()),
                record.brokerId(),
                record.eventTimestampMs());
    }

    private static @Nullable CatalogRecord from(
            RemotePartitionDeleteMetadataRecord record, UnaryOperator<RemotePartitionId> intern) {
        var owner = record.topicIdPartition();
        return record.remotePartitionDeleteState() == DELETE_PARTITION_FINISHED
                ? new PartitionDeleted(
                        intern.apply(partitionId(owner.id(), owner.name(), owner.partition())))
                : null;
    }

    private static RemotePartitionId partitionId(Uuid topicId, String topic, int partition) {
        return new RemotePartitionId(topicId, new TopicPartition(topic, partition));
    }

    static byte idOf(SegmentState state) {
        return (byte) STATES.indexOf(state);
    }

    /// @throws MalformedMessageException if no state has this ID
    static SegmentState state(byte id) {
        if (id < 0 || id >= STATES.size()) {
            throw new MalformedMessageException(0, "unknown segment state " + id);
        }
        return STATES.get(id);
    }

    static byte @Nullable [] bytesOf(@Nullable CustomMetadata metadata) {
        return metadata == null ? null : metadata.bytes();
    }

    static @Nullable CustomMetadata customMetadata(byte @Nullable [] bytes) {
        return bytes == null ? null : new CustomMetadata(bytes);
    }
}
