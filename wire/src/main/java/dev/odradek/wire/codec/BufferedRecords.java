package dev.odradek.wire.codec;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import org.jspecify.annotations.Nullable;

/// Records in memory: a view of the readable bytes of a buffer that it does not own.
///
/// @param buffer holds the records as its readable bytes. It is not retained, so the view is valid
///   only as long as the frame that it was read from. Its indexes must not be moved
public record BufferedRecords(ByteBuf buffer) implements RecordBytes {

    /// No records.
    public static final BufferedRecords EMPTY = new BufferedRecords(Unpooled.EMPTY_BUFFER);

    /// Returns the bytes of a `records` field of a received message, which are empty if the field
    /// is null.
    public static ByteBuf bufferOf(@Nullable RecordBytes records) {
        return records instanceof BufferedRecords(ByteBuf buffer) ? buffer : Unpooled.EMPTY_BUFFER;
    }

    @Override
    public int sizeBytes() {
        return buffer.readableBytes();
    }

    @Override
    public String toString() {
        return "BufferedRecords[" + sizeBytes() + " bytes]";
    }
}
