package dev.odradek.benchmarks.load;

import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.nio.ByteBuffer;

/// A load generator connection that sends one type of request.
public abstract sealed class LoadClient implements LoadConnection.ResponseListener
        permits ProduceClient, FetchClient, OffsetCommitClient, ShareClient, HeartbeatClient {
    private final Tally tally;
    private final LoadConnection connection;
    private final DueTimes due = new DueTimes();
    private volatile boolean repeats;

    /// @param port the broker's port
    LoadClient(LoadLoop loop, int port, Tally tally) {
        this.tally = tally;
        this.connection = loop.connect(port, this);
    }

    /// Returns the next request. Called with the monitor held, so calls are in send order.
    ///
    /// @throws IOException if no request is available, which stops the load
    abstract ByteBuffer next() throws IOException;

    /// Handles a response.
    ///
    /// @throws RuntimeException if the response is malformed
    abstract void onResponse(ByteBuf body, long dueNanos, long nanos);

    final Tally tally() {
        return tally;
    }

    /// Sets whether each response triggers another request (a closed loop).
    public final void repeat(boolean repeats) {
        this.repeats = repeats;
    }

    /// Returns whether each response triggers another request.
    final boolean repeats() {
        return repeats;
    }

    /// Sends one request.
    ///
    /// @param dueNanos the time at which the request is due
    public final synchronized void send(long dueNanos) {
        due.add(dueNanos);
        tally.onSent();
        try {
            connection.send(next());
        } catch (IOException e) {
            onFailure(e);
        }
    }

    @Override
    public final void onResponse(ByteBuf body, long nanos) {
        long dueNanos;
        synchronized (this) {
            dueNanos = due.remove();
        }
        onResponse(body, dueNanos, nanos);
        tally.onLatency(dueNanos, nanos);
        if (repeats) {
            send(System.nanoTime());
        }
    }

    @Override
    public final void onFailure(Exception failure) {
        repeats = false;
        tally.onError(failure.toString());
    }
}
