package dev.odradek.wire.record;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.odradek.wire.codec.Varints;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import org.jspecify.annotations.Nullable;

/// The headers for a record, collected in their wire format. A header can be as small as two bytes,
/// so an object for each of a producer's headers could take many times the record's size.
///
/// Not thread-safe.
public final class EncodedHeaders {
    /// No headers. Thread-safe, because adding one fails.
    public static final EncodedHeaders NONE = new EncodedHeaders(Unpooled.EMPTY_BUFFER);

    private final ByteBuf bytes;
    private int count;

    public EncodedHeaders() {
        this(Unpooled.buffer());
    }

    private EncodedHeaders(ByteBuf bytes) {
        this.bytes = bytes;
    }

    public EncodedHeaders add(String key, String value) {
        return addBytes(key, value.getBytes(UTF_8));
    }

    public EncodedHeaders addBytes(String key, byte @Nullable [] value) {
        addFields(
                Unpooled.wrappedBuffer(key.getBytes(UTF_8)),
                value == null ? null : Unpooled.wrappedBuffer(value));
        return this;
    }

    /// Adds the current header of a cursor byte for byte, even if its key is not valid UTF-8.
    public void addCurrent(RecordCursor cursor) {
        addFields(
                cursor.buffer().slice(cursor.headerKeyAt(), cursor.headerKeySizeBytes()),
                cursor.headerValue());
    }

    private void addFields(ByteBuf key, @Nullable ByteBuf value) {
        addField(key);
        addField(value);
        count++;
    }

    private void addField(@Nullable ByteBuf field) {
        Varints.writeInt(bytes, field == null ? -1 : field.readableBytes());
        if (field != null) {
            bytes.writeBytes(field);
        }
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
        if (count > 0) {
            target.writeBytes(bytes, 0, bytes.readableBytes());
        }
    }
}
