package dev.odradek.broker.peer;

import dev.odradek.wire.Api;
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

    /// Encodes the header and body without a length prefix.
    ///
    /// @throws dev.odradek.wire.codec.UnsupportedVersionException if the request cannot be
    ///   represented in the version
    ByteBuf write(Api<?, ?> api, short version, int id, Message request) {
        var writer = new MessageWriter(Unpooled.buffer(INITIAL_BYTES));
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
        throw new IllegalArgumentException(
                "a " + api + " request to another node has records that are not in memory");
    }
}
