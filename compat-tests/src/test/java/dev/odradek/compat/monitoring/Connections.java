package dev.odradek.compat.monitoring;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.protocol.ApiKeys;

/// Client connections that use up a node's file descriptors or its event loops.
final class Connections implements AutoCloseable {
    private static final int PIPELINED_REQUESTS = 500;
    private static final int REQUEST_BYTES = 10;

    private final List<Socket> sockets = new ArrayList<>();

    /// Opens connections that send nothing.
    Connections(int port, int count) throws IOException {
        for (int i = 0; i < count; i++) {
            sockets.add(new Socket(InetAddress.getLoopbackAddress(), port));
        }
    }

    /// Sends ApiVersions requests on all connections, as fast as the node responds. A stock client
    /// would spend more time on each request than the node does.
    Connections busy() {
        var requests = ByteBuffer.allocate(PIPELINED_REQUESTS * (Integer.BYTES + REQUEST_BYTES));
        for (int id = 0; id < PIPELINED_REQUESTS; id++) {
            // Version 0 has only a header: key, version, correlation ID and an empty client ID.
            requests.putInt(REQUEST_BYTES).putShort(ApiKeys.API_VERSIONS.id).putShort((short) 0);
            requests.putInt(id).putShort((short) 0);
        }
        sockets.forEach(
                socket -> Thread.startVirtualThread(() -> repeat(socket, requests.array())));
        return this;
    }

    private static void repeat(Socket socket, byte[] requests) {
        try {
            var responses = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
            while (true) {
                socket.getOutputStream().write(requests);
                for (int i = 0; i < PIPELINED_REQUESTS; i++) {
                    responses.skipNBytes(responses.readInt());
                }
            }
        } catch (IOException e) {
            if (!socket.isClosed()) {
                throw new UncheckedIOException(e);
            }
        }
    }

    @Override
    public void close() throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
    }
}
