package dev.odradek.wire.record;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.odradek.wire.codec.Varints;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

/// The headers for a record, collected in their wire format. A header can be as small as two bytes,
/// so a [RecordHeader] for each of a producer's headers could take many times the record's size.
///
/// Not thread-safe.
public final class EncodedHeaders {
    private final ByteBuf bytes = Unpooled.buffer();
    private int count;

    public void add(String key, String value) {
        addField(Unpooled.wrappedBuffer(key.getBytes(UTF_8)));
        addField(Unpooled.wrappedBuffer(value.getBytes(UTF_8)));
        count++;
    }

    /// Adds the current header of a cursor byte for byte, even if its key is not valid UTF-8.
    public void addCurrent(RecordCursor cursor) {
        addField(cursor.buffer().slice(cursor.headerKeyAt(), cursor.headerKeySizeBytes()));
        if (cursor.headerValue() instanceof ByteBuf value) {
            addField(value);
        } else {
            Varints.writeInt(bytes, -1);
        }
        count++;
    }

    private void addField(ByteBuf field) {
        Varints.writeInt(bytes, field.readableBytes());
        bytes.writeBytes(field);
    }

    public boolean isEmpty() {
        return count == 0;
    }

    /// Returns the size within a record, including the header count.
    public int sizeBytes() {
        return Varints.sizeOfInt(count) + bytes.readableBytes();
    }

    void writeTo(ByteBuf target) {
        Varints.writeInt(target, count);
        target.writeBytes(bytes, 0, bytes.readableBytes());
    }
}
