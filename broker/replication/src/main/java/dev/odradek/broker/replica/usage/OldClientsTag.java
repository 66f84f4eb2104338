package dev.odradek.broker.replica.usage;

import dev.odradek.broker.dispatch.OldClient;
import dev.odradek.broker.dispatch.OldClientReport;
import dev.odradek.broker.dispatch.OldClientReport.RequestVersion;
import dev.odradek.wire.PrivateTag;
import dev.odradek.wire.codec.MessageReader;
import dev.odradek.wire.codec.MessageWriter;
import dev.odradek.wire.codec.RawTaggedField;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Encodes an [OldClientReport] as a tagged field of DescribeLogDirs, which a response has only if
/// its request does. Kafka and release 1.0.0 ignore the field. Times travel as ages, so the clocks
/// of the nodes may differ.
public final class OldClientsTag {
    private static final int ENTRY_BYTES_MIN = 4 + Long.BYTES;
    private static final int REQUEST_BYTES = 2 * Short.BYTES;
    private static final int ENTRY_OBJECT_BYTES = 64;
    private static final int REQUEST_OBJECT_BYTES = 16;

    private OldClientsTag() {}

    /// Returns the field of a request.
    public static RawTaggedField request() {
        return PrivateTag.OLD_CLIENTS.field(new byte[0]);
    }

    static boolean isRequested(List<RawTaggedField> fields) {
        return PrivateTag.OLD_CLIENTS.find(fields) != null;
    }

    /// Returns the field of a response.
    static RawTaggedField write(OldClientReport report, long wallMs) {
        ByteBuf buffer = Unpooled.buffer();
        var writer = new MessageWriter(buffer);
        writer.writeLength(report.entries().size(), true);
        for (OldClientReport.Entry each : report.entries()) {
            writer.writeString(each.client().clientId(), true);
            writer.writeString(each.client().user(), true);
            writer.writeString(each.client().address(), true);
            writer.writeLength(each.requests().size(), true);
            for (RequestVersion request : each.requests()) {
                writer.writeShort(request.apiKey());
                writer.writeShort(request.version());
            }
            writer.writeLong(wallMs - each.lastSeenMs());
        }
        writer.writeBoolean(report.isTruncated());
        return PrivateTag.OLD_CLIENTS.field(ByteBufUtil.getBytes(buffer));
    }

    /// Returns the report in the tagged fields of a response, or null if there is none.
    ///
    /// @throws dev.odradek.wire.codec.MalformedMessageException if the report is invalid
    public static @Nullable OldClientReport read(List<RawTaggedField> fields, long wallMs) {
        byte[] field = PrivateTag.OLD_CLIENTS.find(fields);
        if (field == null) {
            return null;
        }
        var reader = new MessageReader(Unpooled.wrappedBuffer(field));
        var entries = new ArrayList<OldClientReport.Entry>();
        int count = reader.readListLength(true, ENTRY_BYTES_MIN, ENTRY_OBJECT_BYTES);
        for (int i = 0; i < count; i++) {
            entries.add(readEntry(reader, wallMs));
        }
        return new OldClientReport(entries, reader.readBoolean());
    }

    private static OldClientReport.Entry readEntry(MessageReader reader, long wallMs) {
        var client =
                new OldClient(
                        reader.readString(true), reader.readString(true), reader.readString(true));
        var requests = new ArrayList<RequestVersion>();
        int count = reader.readListLength(true, REQUEST_BYTES, REQUEST_OBJECT_BYTES);
        for (int i = 0; i < count; i++) {
            requests.add(new RequestVersion(reader.readShort(), reader.readShort()));
        }
        return new OldClientReport.Entry(client, requests, wallMs - reader.readLong());
    }
}
