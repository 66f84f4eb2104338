package dev.odradek.groups.sharestate;

import dev.odradek.groups.shard.VersionedRecordCodec;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.MessageReader;
import dev.odradek.wire.coordinator.ShareRecords;
import org.jspecify.annotations.Nullable;

/// Serializes and deserializes the records of `__share_group_state`.
public final class ShareRecordCodec extends VersionedRecordCodec {
    public static final ShareRecordCodec INSTANCE = new ShareRecordCodec();

    private ShareRecordCodec() {}

    @Override
    protected @Nullable Message readKey(MessageReader reader, short type) {
        return ShareRecords.readKey(reader, type);
    }

    @Override
    protected Message readValue(MessageReader reader, short type, short version) {
        return ShareRecords.readValue(reader, type, version);
    }
}
