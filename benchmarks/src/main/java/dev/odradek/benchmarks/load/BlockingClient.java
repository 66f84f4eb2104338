package dev.odradek.benchmarks.load;

import dev.odradek.wire.Api;
import dev.odradek.wire.codec.Message;
import io.netty.buffer.Unpooled;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;

/// A synchronous client that sends one request at a time over its own connection.
public final class BlockingClient implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final Socket socket;
    private final DataInputStream in;

    /// @param port a port on the loopback address
    public BlockingClient(int port) throws IOException {
        this(new Socket(InetAddress.getLoopbackAddress(), port));
    }

    /// @param socket a connected socket, which is closed with this client
    public BlockingClient(Socket socket) throws IOException {
        this.socket = socket;
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(Math.toIntExact(TIMEOUT.toMillis()));
        in = new DataInputStream(socket.getInputStream());
    }

    /// Sends a request at the latest stable version and returns the response.
    ///
    /// @throws IOException if the connection closes or times out before the response arrives
    public <Q extends Message, R extends Message> R call(Api<Q, R> api, Q request)
            throws IOException {
        ByteBuffer frame = Frames.request(api, request);
        var bytes = new byte[frame.remaining()];
        frame.get(bytes);
        socket.getOutputStream().write(bytes);
        return Frames.response(api, Unpooled.wrappedBuffer(in.readNBytes(in.readInt())));
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
