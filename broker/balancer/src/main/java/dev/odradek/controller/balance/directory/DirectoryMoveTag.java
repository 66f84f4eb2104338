package dev.odradek.controller.balance.directory;

import dev.odradek.balance.RunningDirectoryMove;
import dev.odradek.controller.balance.directory.DirectoryMoveReport.Outcome;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.PartitionId;
import dev.odradek.wire.codec.MalformedMessageException;
import dev.odradek.wire.codec.MessageReader;
import dev.odradek.wire.codec.MessageWriter;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The format of the heartbeat field [dev.odradek.wire.PrivateTag#DIRECTORY_MOVES]. A request has a
/// [DirectoryMoveReport], and a response has orders. A field without entries is omitted.
///
/// The read methods throw [MalformedMessageException] if the field is damaged.
public final class DirectoryMoveTag {
    /// The maximum length of each list.
    public static final int ENTRIES_MAX = 1_000;

    private static final int ORDER_BYTES = 3 * 16 + Integer.BYTES;
    private static final int ENTRY_OBJECT_BYTES = 192;

    private DirectoryMoveTag() {}

    public static byte @Nullable [] writeReport(DirectoryMoveReport report) {
        if (report.equals(DirectoryMoveReport.EMPTY)) {
            return null;
        }
        var writer = new MessageWriter(Unpooled.buffer());
        writer.writeLength(report.running().size(), true);
        for (RunningDirectoryMove move : report.running()) {
            write(writer, new DirectoryMoveOrder(move.partition(), move.from(), move.to()));
            writer.writeBoolean(move.isOrdered());
            writer.writeLong(move.remainingBytes());
        }
        writer.writeLength(report.outcomes().size(), true);
        for (Outcome outcome : report.outcomes()) {
            write(writer, outcome.order());
            writer.writeShort(outcome.error().code());
        }
        return ByteBufUtil.getBytes(writer.buffer());
    }

    /// @param brokerId the sender
    public static DirectoryMoveReport readReport(int brokerId, byte @Nullable [] field) {
        if (field == null) {
            return DirectoryMoveReport.EMPTY;
        }
        var reader = new MessageReader(Unpooled.wrappedBuffer(field));
        return new DirectoryMoveReport(
                readList(reader, () -> readRunning(brokerId, reader)),
                readList(
                        reader,
                        () -> new Outcome(readOrder(reader), ErrorCode.of(reader.readShort()))));
    }

    public static byte @Nullable [] writeOrders(List<DirectoryMoveOrder> orders) {
        if (orders.isEmpty()) {
            return null;
        }
        var writer = new MessageWriter(Unpooled.buffer());
        writer.writeLength(orders.size(), true);
        orders.forEach(order -> write(writer, order));
        return ByteBufUtil.getBytes(writer.buffer());
    }

    public static List<DirectoryMoveOrder> readOrders(byte @Nullable [] field) {
        if (field == null) {
            return List.of();
        }
        var reader = new MessageReader(Unpooled.wrappedBuffer(field));
        return readList(reader, () -> readOrder(reader));
    }

    private static void write(MessageWriter writer, DirectoryMoveOrder order) {
        writer.writeUuid(order.partition().topicId());
        writer.writeInt(order.partition().partition());
        writer.writeUuid(order.from());
        writer.writeUuid(order.to());
    }

    private static DirectoryMoveOrder readOrder(MessageReader reader) {
        var partition = new PartitionId(reader.readUuid(), reader.readInt());
        return new DirectoryMoveOrder(partition, reader.readUuid(), reader.readUuid());
    }

    private static RunningDirectoryMove readRunning(int brokerId, MessageReader reader) {
        DirectoryMoveOrder move = readOrder(reader);
        return new RunningDirectoryMove(
                move.partition(),
                brokerId,
                move.from(),
                move.to(),
                reader.readBoolean(),
                Math.max(0, reader.readLong()));
    }

    private static <T> List<T> readList(MessageReader reader, Supplier<T> entry) {
        int length = reader.readListLength(true, ORDER_BYTES, ENTRY_OBJECT_BYTES);
        if (length > ENTRIES_MAX) {
            throw new MalformedMessageException(
                    reader.position(),
                    "A list has " + length + " replica moves, but the limit is " + ENTRIES_MAX);
        }
        var entries = new ArrayList<T>(length);
        while (entries.size() < length) {
            entries.add(entry.get());
        }
        return entries;
    }
}
