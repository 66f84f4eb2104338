package dev.odradek.broker.simulation.node;

import dev.odradek.base.net.PeerConnection;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.broker.net.response.ResponseSocket;
import dev.odradek.sim.SimSendBuffer;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import java.util.ArrayDeque;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// A simulated socket for the production [ResponseStream]. Records are read from their file only
/// when the [SimSendBuffer] has room for them, so the file can change between two parts of a
/// response.
final class SimResponseSocket implements ResponseSocket {
    private final PeerConnection connection;
    private final SimSendBuffer buffer;
    private final Runnable onWritable;
    private final Runnable onClosed;
    private final ArrayDeque<Runnable> awaitingDrain = new ArrayDeque<>();
    private boolean isOpen = true;

    /// @param filter sees each complete response
    SimResponseSocket(
            PeerConnection connection,
            TaskQueue loop,
            UnaryOperator<ByteBuf> filter,
            Runnable onWritable,
            Runnable onClosed) {
        this.connection = connection;
        this.buffer = new SimSendBuffer(connection, loop, filter, this::onRoom);
        this.onWritable = onWritable;
        this.onClosed = onClosed;
    }

    SimSendBuffer buffer() {
        return buffer;
    }

    @Override
    public boolean isOpen() {
        return isOpen;
    }

    @Override
    public boolean isWritable() {
        return isOpen && buffer.roomBytes() > 0;
    }

    @Override
    public int copyBytesMax() {
        return buffer.roomBytes();
    }

    @Override
    public @Nullable Channel zeroCopyChannel() {
        return null;
    }

    @Override
    public void write(ByteBuf bytes) {
        buffer.write(bytes);
    }

    @Override
    public void flush() {
        buffer.flush();
        while (isOpen && buffer.isDrained() && !awaitingDrain.isEmpty()) {
            awaitingDrain.remove().run();
        }
    }

    @Override
    public boolean isDrained() {
        return buffer.isDrained();
    }

    @Override
    public void whenDrained(Runnable task) {
        awaitingDrain.add(task);
        flush();
    }

    @Override
    public void closeWhenSent() {
        whenDrained(this::close);
    }

    @Override
    public void close() {
        if (isOpen) {
            isOpen = false;
            connection.close();
            onClosed.run();
        }
    }

    private void onRoom() {
        flush();
        if (isWritable()) {
            onWritable.run();
        }
    }
}
