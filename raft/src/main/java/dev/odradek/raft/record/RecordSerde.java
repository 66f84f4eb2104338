package dev.odradek.raft.record;

import dev.odradek.wire.codec.MalformedMessageException;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.MessageReader;
import dev.odradek.wire.codec.MessageWriter;
import dev.odradek.wire.codec.UnsupportedVersionException;
import dev.odradek.wire.metadata.MetadataRecords;
import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/// The value of a record in the metadata log:
///
/// ```
/// frame version  unsigned varint, 1
/// api key        unsigned varint
/// version        unsigned varint
/// message        to the end
/// ```
///
/// Source: Kafka class AbstractApiMessageSerde.
public final class RecordSerde {
    private static final int FRAME_VERSION = 1;

    /// Selects records by their header, before their fields are parsed.
    @FunctionalInterface
    public interface Filter {
        Filter ALL = (_, _) -> true;

        boolean accepts(short type, short version);
    }

    private RecordSerde() {}

    /// Appends the framed record at the writer index of `target`.
    ///
    /// @throws dev.odradek.wire.codec.UnsupportedVersionException if the record's version cannot
    ///   represent the message, in which case `target` is unchanged
    public static void write(VersionedRecord record, ByteBuf target) {
        int startAt = target.writerIndex();
        boolean written = false;
        try {
            var writer = new MessageWriter(target);
            writer.writeUnsignedVarint(FRAME_VERSION);
            writer.writeUnsignedVarint(record.message().apiKey());
            writer.writeUnsignedVarint(record.version());
            record.message().write(writer, record.version());
            written = true;
        } finally {
            if (!written) {
                target.writerIndex(startAt);
            }
        }
    }

    /// Reads the record in the readable bytes of `value`, and consumes them.
    ///
    /// @return null for a record that `filter` does not accept
    /// @throws MalformedRecordException unless the bytes are exactly one complete record of a known
    ///   type
    public static @Nullable VersionedRecord read(ByteBuf value, Filter filter) {
        var reader = new MessageReader(value);
        try {
            int frameVersion = reader.readUnsignedVarint();
            if (frameVersion != FRAME_VERSION) {
                throw new MalformedRecordException(
                        "metadata record has unsupported frame version "
                                + frameVersion
                                + ", expected 1");
            }
            short apiKey = readShort(reader, "type");
            short version = readShort(reader, "version");
            if (!filter.accepts(apiKey, version)) {
                return null;
            }
            Message message = MetadataRecords.read(reader, apiKey, version);
            if (reader.remaining() > 0) {
                throw new MalformedRecordException(
                        reader.remaining()
                                + " unexpected bytes after a metadata record of type "
                                + apiKey);
            }
            return new VersionedRecord(message, version);
        } catch (MalformedMessageException
                | UnsupportedVersionException
                | IllegalArgumentException e) {
            throw new MalformedRecordException("invalid metadata record: " + e.getMessage(), e);
        }
    }

    private static short readShort(MessageReader reader, String field) {
        int value = reader.readUnsignedVarint();
        if (value < 0 || value > Short.MAX_VALUE) {
            throw new MalformedRecordException(
                    "metadata record has invalid " + field + " " + value);
        }
        return (short) value;
    }
}
