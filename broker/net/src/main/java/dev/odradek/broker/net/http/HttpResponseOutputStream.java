package dev.odradek.broker.net.http;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.handler.codec.http.DefaultHttpContent;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/// Sends an HTTP response body in chunks, and blocks while the client has not read the earlier
/// chunks.
///
/// Not thread-safe: used only by the writing thread, which must not be an event loop.
final class HttpResponseOutputStream extends OutputStream {
    static final int CHUNK_BYTES = 64 * 1024;

    /// The maximum number of chunks in flight.
    private static final int MAX_CHUNKS_IN_FLIGHT = 4;

    /// How long a write waits for the client to read an earlier chunk before it fails.
    private static final long WRITE_TIMEOUT_MS = 15_000;

    private final Channel channel;
    private final Semaphore permits = new Semaphore(MAX_CHUNKS_IN_FLIGHT);

    HttpResponseOutputStream(Channel channel) {
        this.channel = channel;
    }

    @Override
    public void write(int single) throws IOException {
        write(new byte[] {(byte) single}, 0, 1);
    }

    /// @param length the size of the chunk, which should be large enough to justify its own packet
    @Override
    public void write(byte[] bytes, int from, int length) throws IOException {
        if (length == 0) {
            return;
        }
        try {
            if (!permits.tryAcquire(WRITE_TIMEOUT_MS, TimeUnit.MILLISECONDS)) {
                throw new IOException(
                        "timed out: the client read nothing for " + WRITE_TIMEOUT_MS + " ms");
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the node is shutting down");
        }
        if (!channel.isActive()) {
            throw new IOException("the connection is closed");
        }
        ByteBuf chunk = channel.alloc().buffer(length).writeBytes(bytes, from, length);
        channel.writeAndFlush(new DefaultHttpContent(chunk)).addListener(_ -> permits.release());
    }
}
