package dev.odradek.broker.peer;

import dev.odradek.wire.Api;
import dev.odradek.wire.codec.BufferedRecords;
import dev.odradek.wire.codec.FramePart;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.MessageWriter;
import dev.odradek.wire.message.RequestHeader;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.List;

/// Encodes the requests of one channel.
final class RequestWriter {
    private static final int INITIAL_BYTES = 256;

    private final String clientId;
    private int correlationId;

    RequestWriter(String clientId) {
        this.clientId = clientId;
    }

    /// Returns a correlation ID that is unique until the counter wraps around.
    int nextCorrelationId() {
        return correlationId++;
    }

    /// Encodes the header and body without a length prefix. The frame shares the memory of the
    /// records, because the connection copies it anyway.
    ///
    /// @throws dev.odradek.wire.codec.UnsupportedVersionException if the request cannot be
    ///   represented in the version
    ByteBuf write(Api<?, ?> api, short version, int id, Message request) {
        var writer = new MessageWriter(Unpooled.buffer(INITIAL_BYTES)).withoutCopyingRecords();
        new RequestHeader()
                .requestApiKey(api.key().id())
                .requestApiVersion(version)
                .correlationId(id)
                .clientId(clientId)
                .write(writer, api.requestHeaderVersion(version));
        request.write(writer, version);
        List<FramePart> parts = writer.parts();
        if (parts.size() == 1 && parts.getFirst() instanceof FramePart.Bytes(ByteBuf frame)) {
            return frame;
        }
        return Unpooled.wrappedBuffer(
                parts.stream().map(part -> bytes(api, part)).toArray(ByteBuf[]::new));
    }

    private static ByteBuf bytes(Api<?, ?> api, FramePart part) {
        return switch (part) {
            case FramePart.Bytes(ByteBuf bytes) -> bytes;
            case FramePart.Records(BufferedRecords(ByteBuf records)) -> records.retainedSlice();
            case FramePart.Records _ ->
                    throw new IllegalArgumentException(
                            "a "
                                    + api
                                    + " request to another node has records that are not in memory");
        };
    }
}
