package dev.odradek.groups.shard;

import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.MessageReader;
import dev.odradek.wire.codec.MessageWriter;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import org.jspecify.annotations.Nullable;

/// The record format of Kafka's coordinators.
///
/// ```
/// key:   type (int16), key of that type
/// value: version (int16), value in that version; absent in a tombstone
/// ```
///
/// Source: Kafka 4.3.1 CoordinatorRecordSerde.
public abstract class VersionedRecordCodec implements RecordCodec {
    private static final int TYPICAL_BYTES = 128;

    /// The version of every key. A key does not store its version, so the version cannot change.
    private static final short KEY_VERSION = 0;

    /// Reads the part of a key after the type.
    ///
    /// @return the key, or null if the type is unknown
    protected abstract @Nullable Message readKey(MessageReader reader, short type);

    /// Reads the part of a value after the version.
    ///
    /// @param type the type of the key
    /// @return the value, or null if records of this version are to be skipped
    protected abstract @Nullable Message readValue(MessageReader reader, short type, short version);

    @Override
    public final EncodedRecord encode(CoordinatorRecord record) {
        Message key = record.key();
        Message value = record.value();
        return new EncodedRecord(
                prefixed(key.apiKey(), key, KEY_VERSION),
                value == null
                        ? null
                        : prefixed(record.valueVersion(), value, record.valueVersion()));
    }

    @Override
    public final @Nullable CoordinatorRecord decode(ByteBuf key, @Nullable ByteBuf value) {
        var keyReader = new MessageReader(key);
        short type = keyReader.readShort();
        Message keyMessage = readKey(keyReader, type);
        if (keyMessage == null) {
            return null;
        }
        if (value == null) {
            return CoordinatorRecord.tombstone(keyMessage);
        }
        var valueReader = new MessageReader(value);
        short version = valueReader.readShort();
        Message valueMessage = readValue(valueReader, type, version);
        return valueMessage == null
                ? null
                : CoordinatorRecord.of(keyMessage, valueMessage, version);
    }

    private static byte[] prefixed(short prefix, Message message, short version) {
        var writer = new MessageWriter(Unpooled.buffer(TYPICAL_BYTES));
        writer.writeShort(prefix);
        message.write(writer, version);
        return ByteBufUtil.getBytes(writer.buffer());
    }
}
