package dev.odradek.controller.partition;

import dev.odradek.wire.PartitionId;
import dev.odradek.wire.codec.MessageReader;
import dev.odradek.wire.codec.MessageWriter;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The format of [dev.odradek.wire.PrivateTag#HANDOVER] in a heartbeat response: the partitions
/// that the broker should prepare to hand over. In requests, the field is empty.
public final class HandoverTag {
    private static final int ENTRY_BYTES = 16 + Integer.BYTES;
    private static final int ENTRY_OBJECT_BYTES = 64;

    private HandoverTag() {}

    static byte @Nullable [] write(List<PartitionId> partitions) {
        if (partitions.isEmpty()) {
            return null;
        }
        var writer = new MessageWriter(Unpooled.buffer());
        writer.writeLength(partitions.size(), true);
        for (PartitionId partition : partitions) {
            writer.writeUuid(partition.topicId());
            writer.writeInt(partition.partition());
        }
        return ByteBufUtil.getBytes(writer.buffer());
    }

    /// @throws dev.odradek.wire.codec.MalformedMessageException if the field is damaged
    public static List<PartitionId> read(byte @Nullable [] field) {
        if (field == null) {
            return List.of();
        }
        var reader = new MessageReader(Unpooled.wrappedBuffer(field));
        int length = reader.readListLength(true, ENTRY_BYTES, ENTRY_OBJECT_BYTES);
        var partitions = new ArrayList<PartitionId>(length);
        while (partitions.size() < length) {
            partitions.add(new PartitionId(reader.readUuid(), reader.readInt()));
        }
        return partitions;
    }
}
