package dev.odradek.wire;

import dev.odradek.wire.codec.FramePart;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.MessageReader;
import dev.odradek.wire.codec.MessageWriter;
import dev.odradek.wire.message.ResponseHeader;
import io.netty.buffer.ByteBuf;
import java.util.List;

/// Response framing: an int32 size that excludes itself, followed by the header and the body.
///
/// ```text
/// size int32 | correlation id int32 | tags | body
/// ```
public final class ResponseFrames {

    private ResponseFrames() {}

    /// Reads a response header.
    ///
    /// @param reader positioned after the size; left at the start of the body
    /// @param version the API version of the request
    /// @throws dev.odradek.wire.codec.MalformedMessageException if the header is malformed
    public static ResponseHeader readHeader(MessageReader reader, Api<?, ?> api, short version) {
        return ResponseHeader.read(reader, api.responseHeaderVersion(version));
    }

    /// Writes a complete frame.
    ///
    /// @param buffer an empty buffer; ownership passes to the parts, see [MessageWriter#parts]. If
    ///   writing fails, the caller still owns it
    /// @param version the API version of the request
    public static List<FramePart> write(
            ByteBuf buffer, Api<?, ?> api, short version, ResponseHeader header, Message body) {
        MessageWriter writer = new MessageWriter(buffer);
        int sizeAt = writer.reserveInt();
        header.write(writer, api.responseHeaderVersion(version));
        body.write(writer, version);
        writer.fillInt(sizeAt, writer.sizeBytes() - Integer.BYTES);
        return writer.parts();
    }
}
