package dev.odradek.broker.net.http;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.handler.codec.http.DefaultHttpContent;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/// Sends pieces of an answer, and waits while the client has not taken those before.
///
/// Threads: the one that writes, which is no event loop.
final class HttpBody extends OutputStream {
    static final int PIECE_BYTES = 64 * 1024;

    /// How many pieces are on their way at most.
    private static final int PIECES = 4;

    /// So long a client may take nothing.
    private static final long SILENCE_MS_MAX = 15_000;

    private final Channel channel;
    private final Semaphore room = new Semaphore(PIECES);

    HttpBody(Channel channel) {
        this.channel = channel;
    }

    @Override
    public void write(int single) throws IOException {
        write(new byte[] {(byte) single}, 0, 1);
    }

    /// @param length of a piece that is worth a packet of its own
    @Override
    public void write(byte[] bytes, int from, int length) throws IOException {
        if (length == 0) {
            return;
        }
        try {
            if (!room.tryAcquire(SILENCE_MS_MAX, TimeUnit.MILLISECONDS)) {
                throw new IOException("it took nothing for " + SILENCE_MS_MAX + " ms");
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the node stops");
        }
        if (!channel.isActive()) {
            throw new IOException("the connection has ended");
        }
        ByteBuf piece = channel.alloc().buffer(length).writeBytes(bytes, from, length);
        channel.writeAndFlush(new DefaultHttpContent(piece)).addListener(_ -> room.release());
    }
}
