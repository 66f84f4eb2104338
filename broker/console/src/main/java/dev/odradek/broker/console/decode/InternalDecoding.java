package dev.odradek.broker.console.decode;

import dev.odradek.broker.format.DecodingException;
import dev.odradek.wire.InternalTopics;
import dev.odradek.wire.codec.MalformedMessageException;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.MessageReader;
import dev.odradek.wire.codec.UnsupportedVersionException;
import dev.odradek.wire.coordinator.GroupRecords;
import dev.odradek.wire.coordinator.ShareRecords;
import dev.odradek.wire.coordinator.TransactionRecords;
import dev.odradek.wire.metadata.RemoteLogSegmentMetadataRecord;
import dev.odradek.wire.metadata.RemoteLogSegmentMetadataSnapshotRecord;
import dev.odradek.wire.metadata.RemoteLogSegmentMetadataUpdateRecord;
import dev.odradek.wire.metadata.RemotePartitionDeleteMetadataRecord;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Decodes the records of Kafka's internal topics. A tombstone needs nothing special, because its
/// key alone says what was deleted.
final class InternalDecoding {
    private InternalDecoding() {}

    /// Returns null if the topic is not internal.
    static @Nullable Decoding of(String topic) {
        return switch (topic) {
            case InternalTopics.GROUP_OFFSETS ->
                    new Coordinator(GroupRecords::readKey, GroupRecords::readValue);
            case InternalTopics.TRANSACTION_STATE ->
                    new Coordinator(TransactionRecords::readKey, TransactionRecords::readValue);
            case InternalTopics.SHARE_GROUP_STATE ->
                    new Coordinator(ShareRecords::readKey, ShareRecords::readValue);
            case InternalTopics.REMOTE_LOG_METADATA -> new RemoteLogMetadata();
            default -> null;
        };
    }

    private interface KeyReader {
        @Nullable Message read(MessageReader reader, short type);
    }

    private interface ValueReader {
        Message read(MessageReader reader, short type, short version);
    }

    /// A key begins with the record's type, and a value with its version.
    private record Coordinator(KeyReader keys, ValueReader values) implements Decoding {
        @Override
        public Decoded key(byte[] key) {
            return decode(
                    key,
                    reader -> {
                        short type = reader.readShort();
                        Message message = keys.read(reader, type);
                        if (message == null) {
                            throw unknownType(type);
                        }
                        return message;
                    });
        }

        @Override
        public Decoded value(byte @Nullable [] key, byte[] value) {
            return decode(
                    value,
                    reader -> {
                        if (key == null || key.length < Short.BYTES) {
                            throw new DecodingException("its key contains no record type");
                        }
                        return values.read(
                                reader, ByteBuffer.wrap(key).getShort(), reader.readShort());
                    });
        }
    }

    /// A value begins with the version of its frame, its type and its own version. Keys are absent
    /// or text. Source: Kafka RemoteLogMetadataSerde.
    private record RemoteLogMetadata() implements Decoding {
        private static final int FRAME_VERSION = 1;

        @Override
        public @Nullable Decoded key(byte[] key) {
            return null;
        }

        @Override
        public Decoded value(byte @Nullable [] key, byte[] value) {
            return decode(value, RemoteLogMetadata::read);
        }

        private static Message read(MessageReader reader) {
            int frameVersion = reader.readUnsignedVarint();
            if (frameVersion != FRAME_VERSION) {
                throw new DecodingException("unknown frame version " + frameVersion);
            }
            int type = reader.readUnsignedVarint();
            short version = (short) Math.clamp(reader.readUnsignedVarint(), -1, Short.MAX_VALUE);
            return switch (type) {
                case RemoteLogSegmentMetadataRecord.API_KEY ->
                        RemoteLogSegmentMetadataRecord.read(reader, version);
                case RemoteLogSegmentMetadataUpdateRecord.API_KEY ->
                        RemoteLogSegmentMetadataUpdateRecord.read(reader, version);
                case RemotePartitionDeleteMetadataRecord.API_KEY ->
                        RemotePartitionDeleteMetadataRecord.read(reader, version);
                case RemoteLogSegmentMetadataSnapshotRecord.API_KEY ->
                        RemoteLogSegmentMetadataSnapshotRecord.read(reader, version);
                default -> throw unknownType(type);
            };
        }
    }

    private static Decoded decode(byte[] data, Function<MessageReader, Message> read) {
        Message message;
        try {
            message = read.apply(new MessageReader(Unpooled.wrappedBuffer(data)));
        } catch (MalformedMessageException | UnsupportedVersionException | DecodingException e) {
            return Decoded.undecodable(
                    Decoded.UNKNOWN_FORMAT, null, String.valueOf(e.getMessage()));
        }
        return Decoded.of(
                message.getClass().getSimpleName(),
                null,
                data,
                out -> MessageFields.write(message, out));
    }

    private static DecodingException unknownType(int type) {
        return new DecodingException("unknown record type " + type);
    }
}
