package dev.odradek.controller.broker;

import dev.odradek.wire.codec.MessageReader;
import dev.odradek.wire.codec.MessageWriter;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;

/// The format of the heartbeat field [dev.odradek.wire.PrivateTag#SILENT_PARTNERS], a list of
/// brokers.
///
/// A request lists the sender's overdue replication partners. A broker sends the field, even if it
/// is empty, while it may be fenced early itself. A response lists the broker in the controller's
/// own process, if that broker sends the field.
public final class SilenceTag {
    /// The interval at which a broker repeats its report while a partner is overdue.
    public static final long REPEAT_MS = 500;

    private static final int ENTRY_BYTES = Integer.BYTES + Long.BYTES + 1;
    private static final int ENTRY_OBJECT_BYTES = 32;

    private SilenceTag() {}

    /// A broker's registration.
    ///
    /// @param isEligible whether a controller has confirmed that the broker may be fenced early. A
    ///   new controller has had no heartbeat from its predecessor's broker, and could not otherwise
    ///   tell it from a Kafka broker.
    public record Entry(int brokerId, long brokerEpoch, boolean isEligible) {}

    public static byte[] write(List<Entry> entries) {
        var writer = new MessageWriter(Unpooled.buffer());
        writer.writeLength(entries.size(), true);
        for (Entry entry : entries) {
            writer.writeInt(entry.brokerId());
            writer.writeLong(entry.brokerEpoch());
            writer.writeBoolean(entry.isEligible());
        }
        return ByteBufUtil.getBytes(writer.buffer());
    }

    /// @throws dev.odradek.wire.codec.MalformedMessageException if the field is damaged
    public static List<Entry> read(byte[] field) {
        var reader = new MessageReader(Unpooled.wrappedBuffer(field));
        var entries = new ArrayList<Entry>();
        for (int left = reader.readListLength(true, ENTRY_BYTES, ENTRY_OBJECT_BYTES);
                left > 0;
                left--) {
            entries.add(new Entry(reader.readInt(), reader.readLong(), reader.readBoolean()));
        }
        return entries;
    }
}
