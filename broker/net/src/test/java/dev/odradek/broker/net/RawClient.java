package dev.odradek.broker.net;

import dev.odradek.wire.Api;
import dev.odradek.wire.RequestFrames;
import dev.odradek.wire.ResponseFrames;
import dev.odradek.wire.codec.FramePart;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.MessageReader;
import dev.odradek.wire.message.RequestHeader;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.util.HexFormat;
import javax.net.SocketFactory;

/// A blocking client that sends arbitrary bytes, whether or not they form valid requests.
public final class RawClient implements AutoCloseable {
    private static final int TIMEOUT_MS = 10_000;

    private final Socket socket;
    private final DataInputStream in;

    public RawClient(int port) throws IOException {
        this(port, 0);
    }

    /// @param address a local address
    public RawClient(String address, int port) throws IOException {
        this(new Socket(), address, port, 0);
    }

    /// @param sockets creates the socket, for example with TLS
    public RawClient(SocketFactory sockets, int port) throws IOException {
        this(sockets.createSocket(), "127.0.0.1", port, 0);
    }

    RawClient(int port, int receiveBufferBytes) throws IOException {
        this(new Socket(), "127.0.0.1", port, receiveBufferBytes);
    }

    /// @param receiveBufferBytes a small value to simulate a slow reader, or 0 for the default
    private RawClient(Socket socket, String address, int port, int receiveBufferBytes)
            throws IOException {
        this.socket = socket;
        if (receiveBufferBytes > 0) {
            socket.setReceiveBufferSize(receiveBufferBytes);
        }
        socket.connect(new InetSocketAddress(InetAddress.getByName(address), port), TIMEOUT_MS);
        socket.setSoTimeout(TIMEOUT_MS);
        socket.setTcpNoDelay(true);
        in = new DataInputStream(socket.getInputStream());
    }

    /// Sends bytes given in hexadecimal. Spaces are ignored.
    public void sendHex(String hex) throws IOException {
        send(HexFormat.of().parseHex(hex.replace(" ", "")));
    }

    public void send(byte[] bytes) throws IOException {
        socket.getOutputStream().write(bytes);
    }

    public void send(Api<?, ?> api, int version, int correlationId, Message request)
            throws IOException {
        send(frame(api, version, correlationId, request));
    }

    /// Returns a complete request frame, including the size prefix.
    public static byte[] frame(Api<?, ?> api, int version, int correlationId, Message request) {
        var header =
                new RequestHeader()
                        .requestApiKey(api.key().id())
                        .requestApiVersion((short) version)
                        .correlationId(correlationId)
                        .clientId("raw");
        ByteBuf all = Unpooled.buffer();
        for (FramePart part : RequestFrames.write(Unpooled.buffer(), header, request)) {
            if (part instanceof FramePart.Bytes(ByteBuf bytes)) {
                all.writeBytes(bytes);
            }
        }
        return ByteBufUtil.getBytes(all);
    }

    /// Returns the next response frame, without the size prefix.
    byte[] receive() throws IOException {
        byte[] frame = new byte[in.readInt()];
        in.readFully(frame);
        return frame;
    }

    /// Returns the next response, which must have the given correlation ID.
    public <R extends Message> R receive(Api<?, R> api, int version, int correlationId)
            throws IOException {
        var reader = new MessageReader(Unpooled.wrappedBuffer(receive()));
        var header = ResponseFrames.readHeader(reader, api, (short) version);
        if (header.correlationId() != correlationId) {
            throw new AssertionError(
                    "Response has correlation ID "
                            + header.correlationId()
                            + " instead of "
                            + correlationId);
        }
        return api.readResponse(reader, (short) version);
    }

    /// Whether the node closes the connection without sending anything.
    public boolean isClosedByNode() throws IOException {
        try {
            return in.read() == -1;
        } catch (SocketException _) {
            return true; // The node closed with unread bytes, which causes a reset.
        }
    }

    /// Whether the node closes the connection after sending fewer than `bytes` bytes.
    public boolean endsWithin(int bytes) throws IOException {
        try {
            return in.readNBytes(bytes).length < bytes;
        } catch (SocketException _) {
            return true; // The connection was reset.
        }
    }

    /// Returns the number of bytes that can be read without blocking.
    public int available() throws IOException {
        return in.available();
    }

    /// Closes the connection with a TCP reset, like a client that has not read all responses.
    void reset() throws IOException {
        socket.setSoLinger(true, 0);
        socket.close();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
