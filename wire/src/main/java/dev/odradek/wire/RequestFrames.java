package dev.odradek.wire;

import dev.odradek.wire.codec.FramePart;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.MessageReader;
import dev.odradek.wire.codec.MessageWriter;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.RequestHeader;
import io.netty.buffer.ByteBuf;
import java.util.List;

/// Request framing: an int32 size that excludes itself, followed by the header and the body.
///
/// ```text
/// size int32 | api key int16 | version int16 | correlation id int32 | client id | tags | body
/// ```
public final class RequestFrames {

    private RequestFrames() {}

    /// Reads a request header, whose version is derived from its first four bytes. An unknown API
    /// version is read with the header of the API's newest version, and an unknown API key with the
    /// shortest header.
    ///
    /// @param reader positioned after the size; left at the start of the body
    /// @throws dev.odradek.wire.codec.MalformedMessageException if the header is malformed
    public static RequestHeader readHeader(ByteBuf frame, MessageReader reader) {
        short version = 1;
        if (frame.readableBytes() >= 2 * Short.BYTES) {
            ApiKey key = ApiKey.of(frame.getShort(frame.readerIndex()));
            short apiVersion = frame.getShort(frame.readerIndex() + Short.BYTES);
            version = key == null ? version : Apis.of(key).requestHeaderVersion(apiVersion);
        }
        return RequestHeader.read(reader, version);
    }

    /// Writes a complete frame.
    ///
    /// @param buffer an empty buffer; ownership passes to the returned parts, see
    ///   [MessageWriter#parts]
    /// @param header specifies the API and the version
    public static List<FramePart> write(ByteBuf buffer, RequestHeader header, Message body) {
        ApiKey key = ApiKey.of(header.requestApiKey());
        if (key == null) {
            throw new IllegalArgumentException("Unknown API key " + header.requestApiKey());
        }
        short version = header.requestApiVersion();
        MessageWriter writer = new MessageWriter(buffer);
        int sizeAt = writer.reserveInt();
        header.write(writer, Apis.of(key).requestHeaderVersion(version));
        body.write(writer, version);
        writer.fillInt(sizeAt, writer.sizeBytes() - Integer.BYTES);
        return writer.parts();
    }
}
