package dev.odradek.benchmarks.load;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.ArrayDeque;
import java.util.Queue;

/// A connection to a broker on the loopback address. Any thread may send frames; responses are
/// delivered on the [LoadLoop] thread.
final class LoadConnection implements AutoCloseable {
    private static final int IN_BYTES = 64 * 1024;

    private final SocketChannel channel;
    private final ResponseListener listener;
    private final SelectionKey key;
    // Guarded by `this`.
    private final Queue<ByteBuffer> unsent = new ArrayDeque<>();
    // Accessed only by the loop thread.
    private ByteBuffer in = ByteBuffer.allocateDirect(IN_BYTES);

    /// Receives the responses of a connection.
    interface ResponseListener {
        /// Called for each response.
        ///
        /// @param body the response without its size prefix; valid only during the call
        /// @param nanos the [System#nanoTime] at which its last byte was read
        void onResponse(ByteBuf body, long nanos);

        /// Called when the connection closes or a response is malformed.
        void onFailure(Exception failure);
    }

    LoadConnection(Selector selector, int port, ResponseListener listener) throws IOException {
        this.listener = listener;
        channel = SocketChannel.open(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
        channel.configureBlocking(false);
        key = channel.register(selector, 0, this);
        key.interestOps(SelectionKey.OP_READ);
    }

    /// Sends a frame after all earlier frames.
    ///
    /// @param frame the frame; its position and content are not modified
    void send(ByteBuffer frame) throws IOException {
        synchronized (this) {
            ByteBuffer rest = frame.duplicate();
            if (unsent.isEmpty()) {
                channel.write(rest);
                if (!rest.hasRemaining()) {
                    return;
                }
                key.interestOpsOr(SelectionKey.OP_WRITE);
            }
            unsent.add(rest);
        }
        key.selector().wakeup();
    }

    /// Handles the ready operations of the selection key. Called on the loop thread.
    void onReady() {
        try {
            if (key.isWritable()) {
                flush();
            }
            if (key.isReadable()) {
                read();
            }
        } catch (IOException | RuntimeException e) {
            key.cancel();
            listener.onFailure(e);
        }
    }

    private synchronized void flush() throws IOException {
        while (unsent.peek() instanceof ByteBuffer first) {
            channel.write(first);
            if (first.hasRemaining()) {
                return;
            }
            unsent.remove();
        }
        key.interestOpsAnd(~SelectionKey.OP_WRITE);
    }

    private void read() throws IOException {
        if (channel.read(in) < 0) {
            throw new EOFException("the broker closed the connection");
        }
        long now = System.nanoTime();
        in.flip();
        int lengthBytes = 0;
        while (in.remaining() >= Integer.BYTES) {
            lengthBytes = Integer.BYTES + in.getInt(in.position());
            if (in.remaining() < lengthBytes) {
                break;
            }
            ByteBuffer body = in.slice(in.position() + Integer.BYTES, lengthBytes - Integer.BYTES);
            listener.onResponse(Unpooled.wrappedBuffer(body), now);
            in.position(in.position() + lengthBytes);
            lengthBytes = 0;
        }
        if (lengthBytes > in.capacity()) {
            in = ByteBuffer.allocateDirect(lengthBytes).put(in);
        } else {
            in.compact();
        }
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
