package dev.odradek.controller.recovery;

import dev.odradek.wire.PartitionId;
import dev.odradek.wire.codec.MessageReader;
import dev.odradek.wire.codec.MessageWriter;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;

/// The format of the heartbeat field [dev.odradek.wire.PrivateTag#LOG_ENDS]. Every request has a
/// [Report], even an empty one, and its response has a [Receipt].
///
/// The read methods throw [dev.odradek.wire.codec.MalformedMessageException] if the field is
/// damaged.
public final class LogEndTag {
    private static final int ENTRY_BYTES = 16 + 2 * Integer.BYTES + 2 * Long.BYTES + 2;
    private static final int ENTRY_OBJECT_BYTES = 160;
    private static final int EPOCH_BYTES = Integer.BYTES + Long.BYTES;
    private static final int EPOCH_OBJECT_BYTES = 32;

    private LogEndTag() {}

    /// @param leaderEpoch the epoch in which the partition has no leader
    public record Entry(PartitionId partition, int leaderEpoch, LogEnd end) {}

    /// @param number increases with each report of a process
    public record Report(long number, List<Entry> entries) {}

    /// Confirms a report. If either epoch changes, earlier reports no longer count.
    public record Receipt(long number, int controllerEpoch, long brokerEpoch) {}

    public static byte[] write(Report report) {
        var writer = new MessageWriter(Unpooled.buffer());
        writer.writeLong(report.number());
        writer.writeLength(report.entries().size(), true);
        for (Entry entry : report.entries()) {
            writer.writeUuid(entry.partition().topicId());
            writer.writeInt(entry.partition().partition());
            writer.writeInt(entry.leaderEpoch());
            writer.writeLong(entry.end().endOffset());
            writer.writeLong(entry.end().highWatermark());
            writer.writeLength(entry.end().epochs().size(), true);
            for (LogEnd.Epoch epoch : entry.end().epochs()) {
                writer.writeInt(epoch.epoch());
                writer.writeLong(epoch.startOffset());
            }
            writer.writeBoolean(entry.end().hasLostRecords());
        }
        return ByteBufUtil.getBytes(writer.buffer());
    }

    public static Report readReport(byte[] field) {
        var reader = new MessageReader(Unpooled.wrappedBuffer(field));
        long number = reader.readLong();
        var entries = new ArrayList<Entry>();
        for (int left = reader.readListLength(true, ENTRY_BYTES, ENTRY_OBJECT_BYTES);
                left > 0;
                left--) {
            entries.add(
                    new Entry(
                            new PartitionId(reader.readUuid(), reader.readInt()),
                            reader.readInt(),
                            new LogEnd(
                                    reader.readLong(),
                                    reader.readLong(),
                                    readEpochs(reader),
                                    reader.readBoolean())));
        }
        return new Report(number, entries);
    }

    private static List<LogEnd.Epoch> readEpochs(MessageReader reader) {
        var epochs = new ArrayList<LogEnd.Epoch>();
        for (int left = reader.readListLength(true, EPOCH_BYTES, EPOCH_OBJECT_BYTES);
                left > 0;
                left--) {
            epochs.add(new LogEnd.Epoch(reader.readInt(), reader.readLong()));
        }
        return List.copyOf(epochs);
    }

    public static byte[] write(Receipt receipt) {
        var writer = new MessageWriter(Unpooled.buffer());
        writer.writeLong(receipt.number());
        writer.writeInt(receipt.controllerEpoch());
        writer.writeLong(receipt.brokerEpoch());
        return ByteBufUtil.getBytes(writer.buffer());
    }

    public static Receipt readReceipt(byte[] field) {
        var reader = new MessageReader(Unpooled.wrappedBuffer(field));
        return new Receipt(reader.readLong(), reader.readInt(), reader.readLong());
    }
}
