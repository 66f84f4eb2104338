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

    /// @param isUrgent whether the leader is replaced at a deadline even if it is not ready
    public record Request(PartitionId partition, boolean isUrgent) {}

    private HandoverTag() {}

    static byte @Nullable [] write(List<Request> requests) {
        if (requests.isEmpty()) {
            return null;
        }
        var writer = new MessageWriter(Unpooled.buffer());
        writer.writeLength(requests.size(), true);
        for (Request request : requests) {
            writer.writeUuid(request.partition().topicId());
            writer.writeInt(request.partition().partition());
        }
        // The flags are optional and follow the list, where releases up to 1.1.0 stop reading.
        if (requests.stream().anyMatch(Request::isUrgent)) {
            requests.forEach(request -> writer.writeBoolean(request.isUrgent()));
        }
        return ByteBufUtil.getBytes(writer.buffer());
    }

    /// @throws dev.odradek.wire.codec.MalformedMessageException if the field is damaged
    public static List<Request> read(byte @Nullable [] field) {
        if (field == null) {
            return List.of();
        }
        var bytes = Unpooled.wrappedBuffer(field);
        var reader = new MessageReader(bytes);
        int length = reader.readListLength(true, ENTRY_BYTES, ENTRY_OBJECT_BYTES);
        var partitions = new ArrayList<PartitionId>(length);
        while (partitions.size() < length) {
            partitions.add(new PartitionId(reader.readUuid(), reader.readInt()));
        }
        boolean hasFlags = bytes.isReadable();
        var requests = new ArrayList<Request>(length);
        for (PartitionId partition : partitions) {
            requests.add(new Request(partition, hasFlags && reader.readBoolean()));
        }
        return requests;
    }
}
