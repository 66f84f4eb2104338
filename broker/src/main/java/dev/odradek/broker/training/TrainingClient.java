package dev.odradek.broker.training;

import dev.odradek.wire.Api;
import dev.odradek.wire.RequestFrames;
import dev.odradek.wire.ResponseFrames;
import dev.odradek.wire.codec.FramePart;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.MessageReader;
import dev.odradek.wire.message.RequestHeader;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;

/// A connection to the node that sends one request at a time, each at its latest stable version.
final class TrainingClient implements AutoCloseable {
    private static final int TIMEOUT_MS = 10_000;

    private final Socket socket = new Socket();
    private final DataInputStream in;
    private int correlationId;

    /// @param port a port on the loopback address
    TrainingClient(int port) throws IOException {
        socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), TIMEOUT_MS);
        socket.setSoTimeout(TIMEOUT_MS);
        socket.setTcpNoDelay(true);
        in = new DataInputStream(socket.getInputStream());
    }

    /// Sends `request` and waits for its response.
    <Q extends Message, R extends Message> R call(Api<Q, R> api, Q request) throws IOException {
        short version = api.highestVersion();
        var header =
                new RequestHeader()
                        .requestApiKey(api.key().id())
                        .requestApiVersion(version)
                        .correlationId(++correlationId)
                        .clientId("training");
        var out = Unpooled.buffer();
        for (FramePart part : RequestFrames.write(Unpooled.buffer(), header, request)) {
            if (part instanceof FramePart.Bytes(ByteBuf bytes)) {
                out.writeBytes(bytes);
            }
        }
        socket.getOutputStream().write(out.array(), 0, out.readableBytes());
        var response = new byte[in.readInt()];
        in.readFully(response);
        var reader = new MessageReader(Unpooled.wrappedBuffer(response));
        int responseCorrelationId = ResponseFrames.readHeader(reader, api, version).correlationId();
        if (responseCorrelationId != correlationId) {
            throw new IOException(
                    "Received a response with correlation ID "
                            + responseCorrelationId
                            + " instead of "
                            + correlationId);
        }
        return api.readResponse(reader, version);
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
