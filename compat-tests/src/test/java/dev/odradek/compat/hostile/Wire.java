package dev.odradek.compat.hostile;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.time.Duration;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Message;
import org.apache.kafka.common.protocol.ObjectSerializationCache;

/// Builds raw request frames and sends them on one connection.
public final class Wire implements AutoCloseable {
    /// Every request carries this correlation id.
    public static final int CORRELATION_ID = 77;

    private final Socket socket;

    /// Connects to a port of the loopback interface.
    public Wire(int port) throws IOException {
        socket = new Socket(InetAddress.getLoopbackAddress(), port);
    }

    /// Connects from another loopback address, to appear as a different host.
    public Wire(int port, InetAddress from) throws IOException {
        socket = new Socket(InetAddress.getByName("127.0.0.1"), port, from, 0);
    }

    /// Takes over a connected socket.
    public Wire(Socket socket) {
        this.socket = socket;
    }

    /// The result of waiting for a response.
    public sealed interface Result {
        /// A response, starting with its header.
        record Response(ByteBuffer bytes) implements Result {}

        /// The server closed the connection.
        record Closed() implements Result {}

        /// Nothing arrived before the timeout.
        record Silence() implements Result {}
    }

    /// A whole frame: length, header, body.
    public static byte[] frame(ApiKeys api, int version, Message body) {
        var header =
                new RequestHeaderData()
                        .setRequestApiKey(api.id)
                        .setRequestApiVersion((short) version)
                        .setCorrelationId(CORRELATION_ID)
                        .setClientId("hostile");
        return frame(
                written(header, api.requestHeaderVersion((short) version)),
                written(body, (short) version));
    }

    /// Returns the concatenated pieces, prefixed with their length.
    public static byte[] frame(byte[]... pieces) {
        byte[] content = joined(pieces);
        return ByteBuffer.allocate(Integer.BYTES + content.length)
                .putInt(content.length)
                .put(content)
                .array();
    }

    /// Concatenates the pieces.
    public static byte[] joined(byte[]... pieces) {
        var all = new ByteArrayOutputStream();
        for (byte[] piece : pieces) {
            all.writeBytes(piece);
        }
        return all.toByteArray();
    }

    /// The bytes of a message.
    public static byte[] written(Message message, short version) {
        var cache = new ObjectSerializationCache();
        var buffer = ByteBuffer.allocate(message.size(cache, version));
        message.write(new ByteBufferAccessor(buffer), cache, version);
        return buffer.array();
    }

    /// A header of version 1, the one without tags.
    public static byte[] header(int apiKey, int version) {
        return ByteBuffer.allocate(10)
                .putShort((short) apiKey)
                .putShort((short) version)
                .putInt(CORRELATION_ID)
                .putShort((short) -1)
                .array();
    }

    /// Returns a version 2 header. `tags` holds the tagged fields, prefixed with their count.
    public static byte[] headerWithTags(int apiKey, int version, byte[] tags) {
        return ByteBuffer.allocate(10 + tags.length).put(header(apiKey, version)).put(tags).array();
    }

    /// Converts the values to bytes, to keep literals short.
    public static byte[] bytes(int... values) {
        byte[] bytes = new byte[values.length];
        for (int i = 0; i < values.length; i++) {
            bytes[i] = (byte) values[i];
        }
        return bytes;
    }

    /// Sends the bytes. If the server has already closed the connection, [#receive] reports it.
    public void send(byte[] bytes) throws IOException {
        try {
            socket.getOutputStream().write(bytes);
        } catch (SocketException _) {
            // The server closed the connection during the write.
        }
    }

    /// Waits for one response.
    public Result receive(Duration within) throws IOException {
        socket.setSoTimeout((int) within.toMillis());
        try {
            var in = new DataInputStream(socket.getInputStream());
            byte[] response = new byte[in.readInt()];
            in.readFully(response);
            return new Result.Response(ByteBuffer.wrap(response));
        } catch (SocketTimeoutException _) {
            return new Result.Silence();
        } catch (EOFException | SocketException _) {
            return new Result.Closed();
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
