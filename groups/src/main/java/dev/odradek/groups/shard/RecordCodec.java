package dev.odradek.groups.shard;

import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/// Serializes and deserializes the records of one internal topic.
public interface RecordCodec {
    EncodedRecord encode(CoordinatorRecord record);

    /// @param key the key, as the buffer's readable bytes
    /// @param value the value, as the buffer's readable bytes; null for a tombstone
    /// @return the record, or null if its type is unknown because a later release wrote it
    /// @throws dev.odradek.wire.codec.MalformedMessageException if the bytes do not match the type
    ///   and version
    @Nullable CoordinatorRecord decode(ByteBuf key, @Nullable ByteBuf value);
}
