package dev.odradek.groups;

import dev.odradek.groups.shard.VersionedRecordCodec;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.MessageReader;
import dev.odradek.wire.coordinator.GroupRecords;
import org.jspecify.annotations.Nullable;

/// Serializes and deserializes the records of `__consumer_offsets`.
public final class GroupRecordCodec extends VersionedRecordCodec {
    public static final GroupRecordCodec INSTANCE = new GroupRecordCodec();

    private GroupRecordCodec() {}

    @Override
    protected @Nullable Message readKey(MessageReader reader, short type) {
        return GroupRecords.readKey(reader, type);
    }

    @Override
    protected Message readValue(MessageReader reader, short type, short version) {
        return GroupRecords.readValue(reader, type, version);
    }
}
