package dev.odradek.broker.tier.topic;

import dev.odradek.broker.tier.topic.ReplayState.Saved;
import dev.odradek.broker.tier.topic.ReplayState.SavedPartition;
import dev.odradek.log.epoch.EpochEntry;
import dev.odradek.log.remote.RemotePartitionId;
import dev.odradek.log.remote.RemoteSegment;
import dev.odradek.log.remote.RemoteSegments;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.MalformedMessageException;
import dev.odradek.wire.codec.MessageReader;
import dev.odradek.wire.codec.MessageWriter;
import dev.odradek.wire.codec.Uuid;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.zip.CRC32C;

/// The catalog's state at known offsets, which spares a restarted broker the replay of
/// `__remote_log_metadata`. It is only a cache: the leaders confirm its offsets before it is used.
/// `docs/internals/formats.md` describes the encoding.
///
/// @param topicId the ID of `__remote_log_metadata`
/// @param states one for each partition of that topic
record CatalogSnapshot(Uuid topicId, List<Saved> states) {
    private static final short VERSION = 0;
    private static final int NOT_FOLLOWED = -1;

    byte[] encode() {
        var out = new MessageWriter(Unpooled.buffer());
        out.writeShort(VERSION);
        out.writeUuid(topicId);
        out.writeInt(states.size());
        for (Saved state : states) {
            out.writeLong(state.endOffset());
            out.writeInt(state.lastEpoch());
            out.writeInt(state.partitions().size());
            state.partitions().forEach(partition -> write(partition, out));
        }
        states.stream()
                .flatMap(state -> state.partitions().stream())
                .map(SavedPartition::segments)
                .forEach(segments -> out.writeLong(segments == null ? 0 : segments.deletedUntil()));
        ByteBuf bytes = out.buffer();
        return ByteBufUtil.getBytes(bytes.writeInt(checksum(bytes, bytes.writerIndex())));
    }

    private static void write(SavedPartition partition, MessageWriter out) {
        out.writeUuid(partition.id().topicId());
        out.writeString(partition.id().topic(), true);
        out.writeInt(partition.id().partition());
        out.writeLong(partition.firstOffset());
        RemoteSegments segments = partition.segments();
        out.writeInt(segments == null ? NOT_FOLLOWED : segments.all().size());
        if (segments != null) {
            segments.all().forEach(segment -> write(segment, out));
        }
    }

    private static void write(RemoteSegment segment, MessageWriter out) {
        out.writeUuid(segment.id());
        out.writeLong(segment.startOffset());
        out.writeLong(segment.endOffset());
        out.writeLong(segment.maxTimestampMs());
        out.writeInt(segment.sizeBytes());
        out.writeInt(segment.epochs().size());
        for (EpochEntry epoch : segment.epochs()) {
            out.writeInt(epoch.epoch());
            out.writeLong(epoch.startOffset());
        }
        out.writeBoolean(segment.transactionIndexEmpty());
        out.writeNullableBytes(CatalogRecords.bytesOf(segment.customMetadata()), true);
        out.writeByte(CatalogRecords.idOf(segment.state()));
        out.writeInt(segment.brokerId());
        out.writeLong(segment.eventTimestampMs());
    }

    /// @throws MalformedMessageException if the content is damaged or has another version
    static CatalogSnapshot decode(byte[] content) {
        ByteBuf bytes = Unpooled.wrappedBuffer(content);
        int checksumAt = content.length - Integer.BYTES;
        if (checksumAt < 0 || bytes.getInt(checksumAt) != checksum(bytes, checksumAt)) {
            throw new MalformedMessageException(checksumAt, "the checksum is wrong");
        }
        var in = new MessageReader(bytes.writerIndex(checksumAt));
        short version = in.readShort();
        if (version != VERSION) {
            throw new MalformedMessageException(0, "version " + version + " is not supported");
        }
        Uuid topicId = in.readUuid();
        List<Saved> states = list(in.readInt(), () -> readState(in));
        // The files of earlier releases end here.
        return new CatalogSnapshot(
                topicId,
                bytes.isReadable()
                        ? states.stream().map(state -> readDeletions(state, in)).toList()
                        : states);
    }

    private static Saved readDeletions(Saved state, MessageReader in) {
        var partitions = new ArrayList<SavedPartition>();
        for (SavedPartition each : state.partitions()) {
            long deletedUntil = in.readLong();
            RemoteSegments segments = each.segments();
            partitions.add(
                    segments == null
                            ? each
                            : new SavedPartition(
                                    each.id(),
                                    each.firstOffset(),
                                    segments.withDeletedUntil(deletedUntil)));
        }
        return new Saved(state.endOffset(), state.lastEpoch(), partitions);
    }

    private static int checksum(ByteBuf bytes, int sizeBytes) {
        var crc = new CRC32C();
        crc.update(bytes.nioBuffer(0, sizeBytes));
        return (int) crc.getValue();
    }

    private static Saved readState(MessageReader in) {
        return new Saved(in.readLong(), in.readInt(), list(in.readInt(), () -> readPartition(in)));
    }

    private static SavedPartition readPartition(MessageReader in) {
        var id =
                new RemotePartitionId(
                        in.readUuid(), new TopicPartition(in.readString(true), in.readInt()));
        long firstOffset = in.readLong();
        int count = in.readInt();
        return new SavedPartition(
                id,
                firstOffset,
                count == NOT_FOLLOWED
                        ? null
                        : RemoteSegments.of(list(count, () -> readSegment(id, in))));
    }

    private static RemoteSegment readSegment(RemotePartitionId partition, MessageReader in) {
        return new RemoteSegment(
                partition,
                in.readUuid(),
                in.readLong(),
                in.readLong(),
                in.readLong(),
                in.readInt(),
                list(in.readInt(), () -> new EpochEntry(in.readInt(), in.readLong())),
                in.readBoolean(),
                CatalogRecords.customMetadata(in.readNullableBytes(true)),
                CatalogRecords.state(in.readByte()),
                in.readInt(),
                in.readLong());
    }

    /// The list grows as elements are read, so a wrong count cannot cause a large allocation.
    private static <T> List<T> list(int count, Supplier<T> element) {
        if (count == 1) {
            return List.of(element.get());
        }
        var elements = new ArrayList<T>();
        for (int i = 0; i < count; i++) {
            elements.add(element.get());
        }
        return elements;
    }
}
